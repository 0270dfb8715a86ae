public import Core

extension SWIM {
    /// How long a key must have been unused before it may be removed.
    private static let keyIdle: Duration = .seconds(60)
    private static let keyOperationMax: Duration = .seconds(10)
    private static let keyRetry: Duration = .milliseconds(500)

    /// Orders every present member to make a change of keys. The operation ends with the event
    /// `keyOperation`.
    ///
    /// A rotation consists of install, use and remove. Each step must be complete before the next
    /// one starts: a key may be used once every member has it, and removed once no member has used
    /// it for a minute.
    public mutating func change(_ order: KeyOrder, now: Instant) throws(KeyRefusal) {
        begin(now)
        defer { end() }
        guard keyOperation == nil else { throw .busy }
        let own = obey(order)
        guard own.outcome.isDone else { throw .refused(own.outcome) }
        keyOperation = KeyOperation(
            order: order,
            missing: table.entries.dropFirst().filter { $0.member.status.isPresent }
                .map(\.member.id),
            answers: [self.own.id: own], next: now,
            deadline: now.advanced(by: SWIM.keyOperationMax))
        stepKeyOperation()
    }

    /// The generation to put into a `use` order, so that every member changes to the same one.
    public var nextKeyGeneration: UInt32 { keyring.generation + 1 }

    mutating func stepKeyOperation() {
        guard var operation = keyOperation, now >= operation.next || operation.missing.isEmpty
        else { return }
        operation.missing.removeAll { !isPresent($0) }
        guard !operation.missing.isEmpty, now < operation.deadline else {
            keyOperation = nil
            emit(
                .keyOperation(
                    KeyReport(
                        order: operation.order, answers: operation.answers,
                        missing: operation.missing)))
            return
        }
        operation.next = now.advanced(by: SWIM.keyRetry)
        keyOperation = operation
        // At most twelve requests at a time. Each answer makes room for the next request.
        let open = requests.count { isKeyOrder($0.kind) }
        for id in operation.missing.prefix(max(0, 12 - open)) {
            guard let address = table[id]?.member.address,
                !requests.contains(where: { $0.target == id && isKeyOrder($0.kind) })
            else { continue }
            request(address, target: id, .keyOrder(operation.order))
        }
    }

    private func isKeyOrder(_ kind: StreamRequest.Kind) -> Bool {
        if case .keyOrder = kind { true } else { false }
    }

    mutating func takeKeyAnswer(_ answer: KeyAnswer, from id: NodeID) {
        guard keyOperation?.missing.contains(id) == true else { return }
        keyOperation?.missing.removeAll { $0 == id }
        keyOperation?.answers[id] = answer
        keyOperation?.next = now
        stepKeyOperation()
    }

    /// Carries out an order on this node's own keyring.
    mutating func obey(_ order: KeyOrder) -> KeyAnswer {
        let before = keyring
        var outcome = KeyAnswer.Outcome.done
        do throws(Keyring.Refusal) {
            switch order {
            case .list:
                break
            case .install(let bytes):
                if let key = Key(bytes: bytes) {
                    _ = try keyring.install(key)
                } else {
                    outcome = .badKey
                }
            case .use(let id, let generation):
                try keyring.use(id, generation: generation)
            case .remove(let id):
                if let used = keyUses[id], used.duration(to: now) < SWIM.keyIdle,
                    keyring.key(id) != nil, keyring.primary.id != id
                {
                    outcome = .inUse
                } else if keyring.key(id) != nil {
                    try keyring.retire(id, wallClock: wallClock)
                }
            }
        } catch {
            outcome =
                switch error {
                case .unknownKey: .unknownKey
                case .isPrimary: .isPrimary
                case .full: .full
                case .revoked: .badKey
                }
        }
        if keyring != before { emit(.keyring(keyring)) }
        if outcome == .done, isKeyFileStale { outcome = .unfiled }
        var answer = KeyAnswer(outcome: outcome, keyIDs: keyring.keys.map(\.id))
        if case .remove(let id) = order, keyring.isRetired(id) { answer.keyIDs.append(id) }
        return answer
    }

    // MARK: Removed keys

    /// Sets the time of day, which decides when removed keys are forgotten.
    public mutating func note(wallClock: UInt64) {
        self.wallClock = wallClock
        changeRetired { $0.dropExpired(wallClock: $1) }
    }

    /// Merges another member's list of removed keys into this node's.
    public mutating func merge(_ retired: [RetiredKey]) {
        changeRetired { $0.merge(retired, wallClock: $1) }
    }

    /// Rejects a key for every purpose from now on, seat tokens included. Does nothing if it is the
    /// primary key.
    public mutating func revoke(_ id: UInt32) {
        changeRetired { $0.revoke(id, wallClock: $1) }
    }

    private mutating func changeRetired(_ change: (inout Keyring, _ wallClock: UInt64) -> Void) {
        let before = keyring
        change(&keyring, wallClock)
        if keyring != before { emit(.keyring(keyring)) }
    }

    /// Records which keys a key file contains that can't be written; nil if the file can be
    /// written.
    public mutating func noteKeyFile(_ keys: [UInt32]?) { filedKeys = keys }

    /// Whether the key file can't be written and lacks the primary key. After the other members
    /// remove the keys that the file contains, this node could not join again after a restart.
    public var isKeyFileStale: Bool { filedKeys?.contains(keyring.primary.id) == false }

    /// Replaces the keyring by the current content of the key file.
    ///
    /// If the cluster has changed its primary key before, a different primary in the file gets a
    /// newer generation. Otherwise the other members' keyring would replace it again.
    public mutating func replace(_ keyring: Keyring, now: Instant) {
        begin(now)
        defer { end() }
        let latest = max(keyring.generation, self.keyring.generation)
        let isChanged = keyring.primary != self.keyring.primary
        let former = self.keyring
        self.keyring = Keyring(
            primary: keyring.primary, accepted: Array(keyring.keys.dropFirst()),
            generation: isChanged && latest > 0 ? latest + 1 : latest)
        self.keyring.merge(keyring.retired, wallClock: wallClock)
        self.keyring.remember(former, wallClock: wallClock)
    }

    /// Sends keys to a sender that does not use this node's primary key. One of the two nodes was
    /// absent when the primary changed, and the packet is sealed with a key that both have. During
    /// a rotation this is unnecessary but harmless, because a node adopts only a newer generation.
    mutating func tellOfKeys(_ source: Source) {
        guard source.keyID != keyring.primary.id else { return }
        sendKeys(to: source)
    }

    /// The key to seal with while this node has not joined; nil stands for the primary key, which
    /// every other attempt uses.
    ///
    /// While this node was absent, the cluster may have changed to another key of its keyring and
    /// removed the primary. A packet with such a key only serves to receive the current keys. It
    /// MUST NOT make this node a member, because other members could not open its packets.
    var keyOfNewcomer: UInt32? {
        let others = keyring.keys.dropFirst()
        guard !hasJoined, !others.isEmpty, schedule.seedsTries > 0, schedule.seedsTries % 2 == 0
        else { return nil }
        return others[others.startIndex + (schedule.seedsTries / 2 - 1) % others.count].id
    }

    /// Sends this node's keys, or an empty list if the cluster has never changed its keys.
    ///
    /// In that case the keys come from this node's key file. They are not newer than the
    /// receiver's, and must stay secret from a node that has only an old key. The empty list
    /// requests the receiver's keys.
    private mutating func sendKeys(to source: Source) {
        guard isTrusted(source), let peer = peers[source.id] else { return }
        if let sent = peer.keysSent, sent.duration(to: now) < .seconds(1) { return }
        let now = now
        peers.note(source.id) { $0.keysSent = now }
        let keys = keyring.generation > 0 ? keyring.keys.map(\.bytes) : []
        enqueue(
            Intent(
                to: source.address, recipient: source.id,
                message: .keys(keys, generation: keyring.generation),
                keyID: source.keyID, carriesNews: false))
    }

    /// Handles another node's keyring: adopts a newer one, and answers an older one with this
    /// node's.
    ///
    /// The answer is needed because the sender may seal with a key that this node will not have any
    /// more, and could then not receive the newer keys. Two keyrings may have the same generation
    /// if they were changed independently; then the one with the greater primary id counts as
    /// newer.
    mutating func take(_ keys: [[UInt8]], generation: UInt32, from source: Source) {
        // If the cluster has never changed its keys, each node keeps those of its key file.
        guard max(generation, keyring.generation) > 0 else { return }
        let primary = keys.first.map { Key.id(of: $0) } ?? 0
        if (generation, primary) < (keyring.generation, keyring.primary.id) {
            sendKeys(to: source)
        } else {
            adopt(keys, generation: generation)
        }
    }

    mutating func adopt(_ keys: [[UInt8]], generation: UInt32) {
        guard let first = keys.first,
            (generation, Key.id(of: first)) > (keyring.generation, keyring.primary.id)
        else { return }
        let theirs = keys.compactMap { Key(bytes: $0) }
        guard let primary = theirs.first, theirs.count == keys.count else { return }
        var adopted = Keyring(
            primary: primary, accepted: Array(theirs.dropFirst()), generation: generation)
        // Keep this node's keys too while there is room, since other members may still use them.
        for key in keyring.keys { _ = try? adopted.install(key) }
        adopted.remember(keyring, wallClock: wallClock)
        keyring = adopted
        emit(.keyring(adopted))
    }
}
