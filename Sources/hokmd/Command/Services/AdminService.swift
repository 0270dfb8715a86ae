import Admin
internal import Core
import CoreMetrics
import Gossip
import Link
import Logging
import NIOCore
import NIOPosix
import ServiceLifecycle

/// Runs a node's admin port, metrics and audit log. It starts before the game does and stops after
/// it.
struct AdminService: Service {
    let settings: Settings
    let node: LocalNode
    let keyring: Keyring
    let source: NodeAdminSource
    let log: Logger

    func run() async throws {
        let metrics = node.metrics
        MetricsSystem.bootstrap(MetricsBackend(metrics))
        metrics.collect { await source.families() }
        metrics.collect { ProcessMetrics.current.families }
        let audit = try settings.auditLog.map { file in
            try AuditLog(
                path: file.text, node: node.name, log: log, filesMax: settings.auditFiles)
        }
        if let audit { metrics.collect { audit.families() } }
        let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        node.loops.add(group)
        let outcome: Result<Void, any Error>
        do {
            outcome = .success(try await serve(group, audit))
        } catch { outcome = .failure(error) }
        node.loops.remove(group)
        try await group.shutdownGracefully()
        await audit?.close()
        try outcome.get()
    }

    private func serve(
        _ group: MultiThreadedEventLoopGroup, _ audit: AuditLog?
    ) async throws {
        let gossip = source.gossip
        let isLocal = Loopback.includes(settings.admin.host)
        let tls =
            try isLocal
            ? nil
            : settings.certificate().map {
                try PlayerTLS(
                    $0, keyring: keyring, timeScale: gossip.timeScale, counted: node.counted,
                    log: log)
            }
        if let tls { node.register(tls) }
        let queries = NodeQueries(node: node, gossip: gossip)
        node.reports.queries.onRequest { await queries.answerHere($0) }
        let cluster = NodeClusterSource(queries: queries, courier: EventCourier(queries))
        let server = try await AdminServer.start(
            AdminConfiguration(
                host: settings.admin.host, port: settings.admin.port,
                tokenFile: settings.adminTokenFile?.text, secure: tls?.secure),
            group: group, source: source, cluster: cluster, metrics: node.metrics, audit: audit,
            log: log)
        let address = HostPort(
            host: server.address.ipAddress ?? settings.admin.host,
            port: server.address.port ?? settings.admin.port)
        let refreshing = tls?.startReloading(gossip, on: group.next())
        node.admin = address
        node.audit = audit
        // Gossip announces the port only if other nodes can reach it: when it listens on the
        // network, or when the whole cluster is on this machine.
        if !isLocal || gossip.snapshot.own.address.isLoopback {
            gossip.update { $0.adminPort = UInt16(clamping: address.port) }
        }
        log.info("listening", metadata: ["admin": "\(address.text)"])
        audit?.note(AuditEvent("started", [("version", Hokmd.version)]))
        let delivering = Task { await cluster.courier.run() }
        let auditor = audit.map(ClusterAuditor.init)
        let subscription = gossip.subscribe { auditor?.record($0.events) }
        let measuring = try await NodeSampler.start(
            node, gossip: gossip, alarms: source.alarms,
            connectionsMax: source.settings.connectionsMax, on: group.next())
        try? await gracefulShutdown()
        measuring.cancel()
        subscription.cancel()
        refreshing?.cancel()
        audit?.note(AuditEvent("stopped"))
        delivering.cancel()
        await delivering.value
        await server.stop()
    }
}

/// Records changes of the cluster in the audit log.
private struct ClusterAuditor: Sendable {
    let audit: AuditLog

    init(_ audit: AuditLog) {
        self.audit = audit
    }

    func record(_ events: [ClusterEvent]) {
        for event in events {
            switch event {
            case .member(let member, let was) where was != member.status:
                note("member \(member.status)", [("member", member.name)])
            case .member, .announcement: break
            case .forgotten(let id): note("member forgotten", [("member", "\(id)")])
            case .installed(let view):
                note("view", [("number", "\(view.number)"), ("servers", "\(view.servers.count)")])
            case .majority(let isThere): note(isThere ? "quorum" : "quorum lost", [])
            case .isolated(let isIsolated): note(isIsolated ? "isolated" : "heard again", [])
            }
        }
    }

    private func note(_ name: String, _ fields: [(key: String, value: String)]) {
        audit.note(AuditEvent(name, fields))
    }
}
