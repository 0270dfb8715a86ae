internal import Core
internal import JSON
internal import Policy
internal import Provisioners

/// Encodes the scaler's state as JSON, for other scalers and for the state directory. Times are
/// milliseconds since 1970. Fields that a newer version added are ignored.
extension ScalerState {
    static let format = 1

    /// - Parameter events: recent events for the timelines of other scalers. They travel with the
    ///   state, which is the only message between scalers.
    package func encode(events: [TimelineEvent] = []) -> [UInt8] {
        json.adding(extras + (events.isEmpty ? [] : [("events", .array(events.map(\.json)))])).bytes
    }

    /// The members that are left out while they are empty.
    private var extras: [(String, JSONValue)] {
        var extras = override.map { [("override", $0.json)] } ?? []
        if let clusterID { extras.append(("cluster", .string("\(clusterID)"))) }
        if rollouts != RolloutRecord() { extras.append(("rollouts", rollouts.json)) }
        if !capacity.isEmpty { extras.append(("capacity", .array(capacity.map(\.json)))) }
        if let json = backoff.json { extras.append(("backoff", json)) }
        if let json = abandoned.json { extras.append(("abandoned", json)) }
        if let json = caches.json { extras.append(("caches", json)) }
        if let shortSince { extras.append(("shortSince", shortSince.json)) }
        if !deadHosts.isEmpty {
            extras.append(("deadHosts", .array(deadHosts.sorted().map(JSONValue.string))))
        }
        return extras + balancers.map { ("balancers", $0.json.adding($0.extras)) }
    }

    /// The events that were encoded with a state.
    package static func events(in bytes: [UInt8]) -> [TimelineEvent] {
        (try? JSONValue.parse(bytes))?["events"]?.array?.compactMap(TimelineEvent.init(json:)) ?? []
    }

    /// Returns nil if the bytes are not a state, have another format, or are more than
    /// `ScalerLimits.stateBytesMax`.
    package init?(decoding bytes: [UInt8]) {
        guard bytes.count <= ScalerLimits.stateBytesMax, let json = try? JSONValue.parse(bytes)
        else {
            return nil
        }
        self.init(json: json)
    }

    private var json: JSONValue {
        [
            "format": .whole(Self.format),
            // Written as text, because many JSON parsers read numbers as doubles.
            "revision": .string("\(revision)"),
            "at": at.json,
            "serial": .string("\(serial)"),
            "engine": engine.json,
            "instances": .array(instances.map(\.json)),
            "starts": .array(starts.map { .int($0.wholeMilliseconds) }),
            "failedAt": backoff.failedAt?.json ?? .null,
            "versions": .array(versions.records.map(\.json)),
        ]
    }

    private init?(json: JSONValue) {
        guard json["format"]?.int == Self.format,
            let revision = json["revision"]?.string.flatMap({ UInt64($0) }),
            let serial = json["serial"]?.string.flatMap({ UInt64($0) }),
            revision < UInt64(Int64.max), serial < UInt64(Int64.max),
            let at = Moment(json: json["at"]),
            let engine = json["engine"].flatMap({ EngineState(json: $0) }),
            let instances = json["instances"]?.array, instances.count <= ScalerLimits.instancesMax,
            let starts = json["starts"]?.array, starts.count <= ScalerLimits.startsMax,
            let versions = json["versions"]?.array, versions.count <= ScalerLimits.versionsMax
        else { return nil }
        self.init(at: at, engine: engine)
        self.revision = revision
        self.serial = serial
        clusterID = json["cluster"]?.string.flatMap { UInt64($0) }
        backoff = LaunchBackoff(json: json)
        abandoned = AbandonedLaunches(json: json["abandoned"])
        caches = ResolverCaches(json: json["caches"])
        shortSince = Moment(json: json["shortSince"])
        deadHosts = Set(json["deadHosts"]?.array?.compactMap(\.string) ?? [])
        override = json["override"].flatMap(PolicyOverride.init(json:))
        if let record = json["rollouts"] { rollouts = RolloutRecord(json: record) }
        capacity = json["capacity"]?.array?.compactMap(CapacityMeasurement.init(json:)) ?? []
        balancers = json["balancers"].flatMap(ScalerState.init(json:)).map { [$0] } ?? []
        var names: Set<InstanceID> = []
        for value in instances {
            guard let instance = Instance(json: value), names.insert(instance.id).inserted else {
                return nil
            }
            self.instances.append(instance)
        }
        for value in starts {
            guard let start = value.int, (0...86_400_000).contains(start) else { return nil }
            self.starts.append(.milliseconds(start))
        }
        for value in versions {
            guard let version = VersionRecord(json: value) else { return nil }
            self.versions.records.append(version)
        }
    }
}

extension LaunchBackoff {
    fileprivate var json: JSONValue? {
        guard self != LaunchBackoff() else { return nil }
        return [
            "failures": .whole(failures), "earlyEnds": .whole(earlyEnds),
            "retryAt": retryAt?.json ?? .null,
            "reason": .text(reason),
        ]
    }

    /// Reads its members of a state.
    fileprivate init(json: JSONValue) {
        func count(_ value: JSONValue?) -> Int { min(max(value?.int ?? 0, 0), 1_000_000) }
        failures = count(json["backoff"]?["failures"])
        earlyEnds = count(json["backoff"]?["earlyEnds"])
        failedAt = Moment(json: json["failedAt"])
        reason = json["backoff"]?["reason"]?.string.map(Instance.bounded)
        guard let failedAt, let retryAt = Moment(json: json["backoff"]?["retryAt"]) else { return }
        wait = min(max(retryAt - failedAt, .zero), PolicyLimits.durationMax)
    }
}

extension Instance {
    fileprivate var json: JSONValue {
        let optional: [(String, JSONValue)] = [
            ("release", .text(release)), ("rollout", .count(rollout)),
            ("isRetired", isRetired ? true : .null), ("isReturned", isReturned ? true : .null),
            ("ticket", .text(ticketNumber.map { "\($0)" })),
            ("hasUsedInvitation", hasUsedInvitation ? true : .null),
            ("addresses", addresses.isEmpty ? .null : .array(addresses.map { .string($0.host) })),
            ("trial", .text(trial?.rawValue)), ("rentedAt", rentedAt?.json ?? .null),
            ("scope", .text(scope?.text)),
            ("alternative", alternative == 0 ? .null : .whole(alternative)),
        ]
        let json: JSONValue = [
            "id": .string(id.name), "phase": .string(phase.rawValue),
            "since": since.json, "reason": .string(reason),
            "launchedAt": launchedAt.json,
            "version": .text(version),
            "isAsked": .bool(isRequested), "hasJoined": .bool(hasJoined),
            "wasInView": .bool(wasInView), "isTold": .bool(hasDrained),
            "isOrphan": .bool(isOrphan),
            "leavesByItself": .bool(leavesByItself),
        ]
        return json.adding(optional.filter { !$0.1.isNull })
    }

    fileprivate init?(json: JSONValue) {
        guard let name = json["id"]?.string, name.utf8.count <= InstanceID.nameBytesMax,
            let phase = json["phase"]?.string.flatMap(Phase.init),
            let since = Moment(json: json["since"]), let reason = json["reason"]?.string,
            let launchedAt = Moment(json: json["launchedAt"]),
            let isRequested = json["isAsked"]?.bool, let hasJoined = json["hasJoined"]?.bool,
            let wasInView = json["wasInView"]?.bool, let hasDrained = json["isTold"]?.bool,
            let isOrphan = json["isOrphan"]?.bool
        else { return nil }
        self.init(
            id: InstanceID(name), launchedAt: launchedAt, version: json["version"]?.string,
            reason: "")
        enter(phase, at: since, reason)
        self.isRequested = isRequested
        self.hasJoined = hasJoined
        self.wasInView = wasInView
        self.hasDrained = hasDrained
        self.isOrphan = isOrphan
        // A state that version 0.1.0 stored may lack these fields.
        leavesByItself = json["leavesByItself"]?.bool ?? false
        release = json["release"]?.string
        rollout = json["rollout"]?.int
        isRetired = json["isRetired"]?.bool ?? false
        isReturned = json["isReturned"]?.bool ?? false
        ticketNumber = json["ticket"]?.string.flatMap { UInt64($0) }
        hasUsedInvitation = json["hasUsedInvitation"]?.bool ?? false
        let hosts = json["addresses"]?.array?.compactMap(\.string) ?? []
        addresses = hosts.compactMap { Address(host: $0, port: 0) }
        trial = json["trial"]?.string.flatMap(MachineTrial.init)
        rentedAt = Moment(json: json["rentedAt"])
        scope = json["scope"]?.string.map(ProvisionerScope.init(text:))
        alternative = json["alternative"]?.int ?? 0
    }
}

extension VersionRecord {
    fileprivate var json: JSONValue {
        [
            "version": .string(version), "standing": .string(standing.rawValue),
            "since": since.json,
            "readySince": readySince?.json ?? .null,
            "successes": .whole(successes), "failures": .whole(failures),
            "erringSince": errorsHighSince?.json ?? .null,
            "reason": .string(reason),
        ]
    }

    fileprivate init?(json: JSONValue) {
        guard let version = json["version"]?.string,
            version.utf8.count <= ScalerLimits.reasonBytesMax,
            let standing = json["standing"]?.string.flatMap(Standing.init),
            let since = Moment(json: json["since"]), let successes = json["successes"]?.int,
            let failures = json["failures"]?.int, successes >= 0, failures >= 0
        else { return nil }
        self.init(version: version, standing: standing, since: since)
        readySince = Moment(json: json["readySince"])
        self.successes = successes
        self.failures = failures
        errorsHighSince = Moment(json: json["erringSince"])
        reason = json["reason"]?.string ?? ""
    }
}
