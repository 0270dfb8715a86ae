internal import Calls
internal import Core
internal import Gossip
internal import Keys
internal import Link
internal import Logging
internal import NIOCore
internal import NIOPosix
internal import Policy
internal import Provisioners
internal import Sockets

/// Runs a `ScalerNode` on an event loop: passes it the events of gossip, links, disk and
/// provisioner, and carries out its effects. Must be used on that event loop only.
final class ScalerLoop {
    private var node: ScalerNode
    private let options: ScalerOptions
    /// The links to all servers on other nodes.
    private let hub: LinkHub
    private let gossip: GossipService
    private let reports: ReportStore
    private let disk: NIOThreadPool
    private let store: ScalerStore?
    private let log: Logger
    private let publish: @Sendable (ScalerStatus) -> Void

    private let provisioners: ProvisionerSuccession
    private var keyring: Keyring?
    private var subscription: ClusterSubscription?
    private var timer: Scheduled<Void>?
    /// Servers whose end this scaler has announced.
    private var announcedEnds: Set<NodeID> = []
    /// The members of another cluster with the same name and key. Nothing of theirs reaches the scaler.
    private var strangers: Set<NodeID> = []
    private var isStopped = false
    private var lastEventAt: Moment
    /// The forecasts from before the clock jumped ahead, if no state directory has their history.
    private var forecastsBeforeJump: PolicyEngine?

    let recorder: ScalerRecorder
    /// See `ScalerConfiguration.isOutdated`.
    private var isOutdated = false
    /// Whether the provisioner lists servers on this machine; nil until it has answered.
    private var hasLocalServers: Bool?
    private var launchedAt: ContinuousClock.Instant?

    private var loop: SocketLoop { hub.eventLoop }
    private var provisioner: any Provisioner { provisioners.current }

    init(
        _ options: ScalerOptions, node: ScalerNode,
        records: ClusterRecords,
        gossip: GossipService,
        reports: ReportStore, loop: SocketLoop, disk: NIOThreadPool, store: ScalerStore?,
        log: Logger, publish: @escaping @Sendable (ScalerStatus) -> Void
    ) throws(TLSError) {
        hub = try LinkHub(
            eventLoop: loop, identity: options.identity, keyring: options.keyring,
            timing: LinkTiming(region: gossip.snapshot.own.region),
            timeScale: gossip.timeScale, logger: log)
        self.options = options
        self.node = node
        lastEventAt = node.machine.now
        self.gossip = gossip
        self.reports = reports
        self.disk = disk
        self.store = store
        self.log = log
        self.publish = publish
        recorder = ScalerRecorder(
            records, store: options.stateFolder.map(RecordStore.init), reports: reports, loop: loop,
            disk: disk, log: log)
        // The former ones come first, because `process` keeps the settings that it has got last.
        let former = options.formerPlans.map(options.ports.source)
        provisioners = ProvisionerSuccession(options.ports.source(for: node.plan), former: former)
        hub.carry(reports.queries)
        hub.onEvent = { [unowned self] in handleLinkEvent($0) }
        hub.onFrame = { [unowned self] in receive($0, $1, on: $2, from: $3) }
    }

    func start() {
        let bound = NIOLoopBound(self, eventLoop: loop)
        let post = post
        reports.onScalerInput { message in
            switch message {
            case .ownReport(let report): post(.ownReport(report))
            case .report(let report): post(.report(report))
            case .scaler(let state): post(.sharedState(state))
            }
        }
        subscription = gossip.subscribe(on: loop) { bound.value.handleClusterUpdate($0) }
        if provisioner.launchesOnThisMachine {
            loop.makeFutureWithTask { [provisioner] in try await provisioner.list() }
                .assumeIsolated().whenComplete { self.noteServers((try? $0.get()) ?? []) }
        } else {
            hasLocalServers = false
        }
        follow(options.configuration)
        handle(.tick)
    }

    /// Stops the scaler. Calls to the provisioner that are running are not cancelled.
    func stop() -> EventLoopFuture<Void> {
        isStopped = true
        reports.onScalerInput(nil)
        subscription?.cancel()
        timer?.cancel()
        return .andAllComplete([recorder.stop(), hub.stop()], on: loop)
    }

    func follow(_ new: ScalerConfiguration) {
        let former = node.machine.selection.file
        if new.settings.isDryRun != node.machine.context.settings.isDryRun {
            note("dry-run changed", [("dry-run", "\(new.settings.isDryRun)")])
        }
        if new.policy.isIdleEdit(of: former) {
            let reason = "the selected policy, \(new.policy.active), does not use what has changed"
            log.warning("policy edit has no effect yet", metadata: ["reason": "\(reason)"])
        }
        isOutdated = new.isOutdated
        append("provisioner") { try UsedProvisioners(store: $0).add(new.policy) }
        handle(.configured(new))
        if new.policy != former {
            recorder.policyChanged(in: node.machine, by: new.author ?? options.identity.name)
        }
        handle(.tick)
    }

    /// Nil once the scaler has stopped.
    var snapshot: RecordsSnapshot? {
        guard !isStopped else { return nil }
        return RecordsSnapshot(
            source: gossip.snapshot.own.name, records: recorder.records,
            comparisons: recorder.comparisons, machine: node.machine)
    }

    /// Carries out a command from outside of the scaler.
    func command<Value>(_ body: (inout ScalerNode) throws -> Value) throws -> Value {
        guard !isStopped else { throw ScalerService.notRunning }
        defer { handle(.tick) }
        return try body(&node)
    }

    // MARK: Events

    private func noteServers(_ listed: [ListedInstance]) {
        let settings = node.machine.context.settings
        // A list can be older than a launch. After a takeover, no further list would show that server.
        let isLaunching = launchedAt.map { .now - $0 < settings.outcomeWithin } ?? false
        hasLocalServers =
            provisioner.launchesOnThisMachine
            && (isLaunching || listed.contains { LaunchedNode.isName($0.id.name) })
    }

    /// Tells the other scalers how well this one is suited to act.
    private func announceRank() {
        let snapshot = gossip.snapshot
        let isReserve =
            node.machine.context.settings.isDryRun || isOutdated || hasLocalServers == nil
        let rank: ScalerRank = isReserve ? .reserve : hasLocalServers == true ? .hasServers : .able
        if rank != snapshot.own.metadata.scalerRank { gossip.update { $0.scalerRank = rank } }
    }

    private func handleClusterUpdate(_ update: ClusterUpdate) {
        if update.keyring != keyring {
            keyring = update.keyring
            hub.use(update.keyring)
        }
        let snapshot = update.snapshot
        strangers = Set(snapshot.members.filter(snapshot.isOfOtherCluster).map(\.id))
        hub.keepLinks(
            to: snapshot, except: options.hasRooms ? snapshot.own.id : nil,
            only: Set(snapshot.members.map(\.id)).subtracting(strangers))
        if let view = update.snapshot.view, view.number > hub.view { hub.view = view.number }
        recorder.record(update, at: .now)
        handle(.tick)
    }

    private func handleLinkEvent(_ event: LinkEvent) {
        hub.informGossip(event, to: gossip)
        switch event {
        case .up(let link): handle(.linkUp(link.node))
        case .incompatible, .broken: break
        case .down(let link, _): handle(.linkDown(link.node))
        }
    }

    private func receive(
        _ type: FrameType, _ payload: RawSpan, on link: LinkID, from server: NodeID
    ) {
        do throws(WireError) {
            let event = try ScalerNode.Event(type, payload, from: server)
            if let event { handle(event) }
        } catch {
            hub.closeMisbehavingLink(link, "\(error)")
        }
    }

    private func handle(_ event: ScalerNode.Event) {
        guard !isStopped, event.author.map(strangers.contains) != true else { return }
        let now = Moment.now
        let jump = now - lastEventAt
        if max(jump, .zero - jump) > ScalerLimits.clockJumpMin { handleJump(jump, to: now) }
        lastEventAt = now
        recorder.willHandle(event)
        let effects = node.handle(event, now: now) {
            ClusterState(gossip.snapshot, reports: reports)
        }
        for effect in effects { perform(effect) }
        if case .listed(let instances, _, _) = event { noteServers(instances) }
        if case .tick = event { announceRank() }
    }

    private func handleJump(_ jump: Duration, to now: Moment) {
        log.warning("clock jumped", metadata: ["from": "\(lastEventAt.text)", "to": "\(now.text)"])
        recorder.endMinute(at: lastEventAt)
        if jump < .zero { node.shiftWaits(by: jump) }
        if let store = options.stateFolder.map(RecordStore.init) {
            let policy = node.machine.policy
            disk.runIfActive(eventLoop: loop) {
                RestoredHistory(from: store, policy: policy, at: now)
            }
            .assumeIsolated().whenSuccess { history in
                self.recorder.restore(history.metrics)
                self.restore(history.forecasts, on: now.day)
            }
        } else if jump > .zero {
            forecastsBeforeJump = forecastsBeforeJump ?? node.machine.engine
        } else {
            restore(forecastsBeforeJump.take() ?? node.machine.engine, on: now.day)
        }
    }

    private func restore(_ forecasts: PolicyEngine, on day: Int64) {
        let spent = recorder.records.history.days.steps[day]?[.cost] ?? 0
        node.restore(forecasts: forecasts, spent: spent, on: day)
    }

    /// Passes an event to `handle` from any thread.
    private var post: @Sendable (ScalerNode.Event) -> Void {
        let bound = NIOLoopBound(self, eventLoop: loop)
        return { event in bound.eventLoop.execute { bound.value.handle(event) } }
    }

    // MARK: Effects

    private func perform(_ effect: ScalerNode.Effect) {
        switch effect {
        case .scheduleTick(let delay):
            timer?.cancel()
            let bound = NIOLoopBound(self, eventLoop: loop)
            timer = loop.scheduleTask(in: TimeAmount(delay)) { bound.value.handle(.tick) }
        case .publishStatus: recordAndPublish()
        case .check(let server):
            Task { [check = options.ports.checkServer, post] in
                post(.checked(server, failure: await check(server.name)))
            }
        case .log(let entry):
            if case .rollout(let status) = entry { recorder.record(status, at: .now) }
            ScalerLog(log: log, ports: options.ports).write(entry)
        case .send(let type, let payload, let server):
            hub.send(type, payload.span.bytes, to: server)
        case .storeLoad(let load, let server): reports.store(load, of: server)
        case .setOwnWeight(let weight): reports.setWeight(weight)
        case .confirmAlive(let server): gossip.confirmAlive(server)
        case .confirmEnded(let servers): confirmEnded(servers)
        case .cordon(let request): gossip.request(request)
        case .drain(let server, _): gossip.drain(server)
        case .forget(let server): gossip.forget(server)
        case .launch(let request, let action):
            launchedAt = .now
            noteServers([])
            let near = options.inheritedOnThisMachine
            let far = options.inherited
            let invitation = invitation(for: request.instance)
            callProvisioner(for: action) { provisioners in
                var request = request
                request.invitation = invitation
                let inherited = provisioners.current.launchesOnThisMachine ? near : far
                if !inherited.isEmpty { request.options[LaunchRequest.inheritedOption] = inherited }
                return .accepted(place: try await provisioners.launch(request))
            }
        case .terminate(let instance, let action):
            let scope = node.machine.instances.first { $0.id == instance }?.scope
            callProvisioner(for: action) { provisioners in
                try await provisioners.terminate(instance, in: scope)
                return .accepted()
            }
        case .list(let request): list(request)
        case .publish(let hosts, let plan, let isNews): updateDNS(hosts, by: plan, isNews: isNews)
        case .checkHealth(let addresses):
            let check = HealthCheck(isTLS: node.machine.context.settings.playersUseTLS, on: loop)
            Task { [post] in post(.healthChecked(await check.answers(of: addresses))) }
        case .movePlayers(let count, let balancer, let delay):
            note("relieving balancer", [("balancer", balancer), ("players", "\(count)")])
            Task { [move = options.ports.movePlayers] in await move(count, balancer, delay) }
        case .replaceProvisioner(let plan):
            provisioners.replace(by: options.ports.source(for: plan))
        case .audit(let action): audit(action)
        case .save(let state): save(state)
        case .storeDecision(let decision): append("decision") { try $0.append(decision) }
        case .storeMinute(let minute):
            append("minute") { try $0.history.append(minute) }
        }
    }

    /// Also announces the end to all nodes, so that stored rooms need not wait for a lease. A
    /// failed member stays visible to operators unless rooms wait for it.
    private func confirmEnded(_ servers: Set<NodeID>) {
        gossip.reportEnded(servers)
        disk.runIfActive(eventLoop: loop) { [provisioner] in provisioner.responsible(for: servers) }
            .assumeIsolated().whenSuccess { [self] ended in
                let snapshot = gossip.snapshot
                if snapshot.view?.store != nil { gossip.reportEnded(ended, areCertain: true) }
                let awaited = reports.awaitedServers(in: snapshot)
                for id in ended where !isStopped {
                    let isNews = snapshot[id] == nil && announcedEnds.insert(id).inserted
                    if isNews || awaited.contains(id) { gossip.forget(id) }
                }
            }
    }

    private func recordAndPublish() {
        recorder.observe(node.machine)
        node.sharedEvents = recorder.records.timeline.shared
        var status = node.status
        if status.report.isActing { status.metrics = recorder.records.summary(of: node.machine) }
        publish(status)
    }

    private func callProvisioner(
        for action: ScalerAction,
        _ call: @escaping @Sendable (ProvisionerSuccession) async throws -> ScalerAction.Answer
    ) {
        Task { [provisioners, post] in
            do {
                post(.answered(action.id, try await call(provisioners)))
            } catch ProvisionerError.unfinished(let reason) {
                post(.answered(action.id, .unfinished(reason)))
            } catch {
                post(.answered(action.id, .refused("\(error)")))
            }
        }
    }

    private func invitation(for instance: InstanceID) -> LaunchRequest.Invitation? {
        let ticket = node.machine.instances.first { $0.id == instance }?.ticket
        guard options.hasKeyFile, let secret = ticket?.secret(under: keyring ?? options.keyring)
        else { return nil }
        let scalers = node.machine.cluster?.scalerAddresses ?? []
        return .init(
            secret: secret.base64, scalers: scalers.map(\.description),
            version: gossip.snapshot.own.version)
    }

    private func updateDNS(_ hosts: [String], by plan: DNSPlan, isNews: Bool) {
        if isNews { note("publishing balancers", [("addresses", hosts.joined(separator: ","))]) }
        Task { [post, owner = node.machine.context.settings.clusterID] in
            do throws(ProvisionerError) {
                try await plan.publish(hosts, owner: owner)
                post(.published(failure: nil))
            } catch { post(.published(failure: "\(error)")) }
        }
    }

    private func note(_ event: String, _ fields: ScalerPorts.Fields) {
        ScalerLog(log: log, ports: options.ports).note(event, fields)
    }

    private func list(_ request: UInt64) {
        let acts = node.machine.isActing && node.machine.policy.mode == .act
        let lacksServers = node.machine.goal.lacksServers(in: node.machine.roster)
        let known = node.machine.instances.reduce(into: [:]) { $0[$1.id] = $1.scope }
        Task { [provisioners, provisioner, post] in
            do {
                let instances = try await provisioners.list(expecting: known)
                post(
                    .listed(instances, request: request, defaultVersion: provisioner.defaultVersion)
                )
                if acts { await provisioner.removeSpares(lacksServers: lacksServers) }
            } catch {
                post(.listFailed("\(error)", request: request))
            }
        }
    }

    private func audit(_ action: ScalerAction) {
        Task { [auditAction = options.ports.auditAction, post] in
            let isWritten = (try? await auditAction("scaling", action.fields)) != nil
            post(.audited(action.id, isWritten: isWritten))
        }
    }

    private func save(_ state: [UInt8]) {
        let store = store
        let post = post
        disk.runIfActive(eventLoop: loop) { try store?.save(state) }.whenComplete { result in
            switch result {
            case .success: post(.saved(failure: nil))
            case .failure(let error): post(.saved(failure: "\(error)"))
            }
        }
    }

    private func append(_ kind: String, _ write: @escaping @Sendable (ScalerStore) throws -> Void) {
        guard let store else { return }
        disk.runIfActive(eventLoop: loop) { try write(store) }.whenFailure { [log] error in
            log.error("\(kind) not saved", metadata: ["reason": "\(error)"])
        }
    }
}

extension ScalerNode.Event {
    /// The other node whose report or state it is.
    fileprivate var author: NodeID? {
        if case .report(let report) = self { return NodeID(name: report.node) }
        if case .sharedState(let message) = self { return message.scaler }
        if case .serverLoad(_, let server) = self { return server }
        return nil
    }
}

extension ScalerPorts {
    fileprivate func source(for plan: ProvisionerPlan) -> ProvisionerSuccession.Source {
        .init(provisioner(plan), scope: plan.scope)
    }
}
