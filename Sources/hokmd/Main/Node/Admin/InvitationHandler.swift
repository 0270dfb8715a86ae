internal import Admin
internal import Calls
internal import ClusterConfiguration
internal import Core
internal import Gossip
internal import Keys
internal import Link
internal import Logging
internal import NIOCore
internal import Scaler
internal import Synchronization
internal import YAML

/// Issues invitations, and gives the cluster's keys to a new node that presents one.
final class InvitationHandler: Sendable {
    private let settings: Settings
    private let gossip: GossipService
    private let audit: AuditTrail
    private let scaler: ScalerRuntime?
    private let configuration: ConfigurationService
    private let log: Logger
    private let book = Mutex(InvitationBook())

    static let defaultLifetime = "1h"
    /// A new node gets so many further addresses, in case the inviting node is down at its start.
    private static let membersMax = 4

    init(
        settings: Settings, gossip: GossipService, audit: AuditTrail, scaler: ScalerRuntime?,
        configuration: ConfigurationService, log: Logger
    ) {
        self.configuration = configuration
        self.log = log
        self.settings = settings
        self.gossip = gossip
        self.audit = audit
        self.scaler = scaler
    }

    static func lifetime(_ text: String) throws(AdminRefusal) -> Duration {
        guard let time = Duration(text: text), time > .zero, time <= .seconds(86_400) else {
            throw AdminRefusal(.invalid, "\(quoted(text)) where a time of up to 24h is expected")
        }
        return time
    }

    /// Returns the command for the new machine.
    func issue(expires: String?) async throws(AdminRefusal) -> String {
        let expires = expires ?? Self.defaultLifetime
        let lifetime = try Self.lifetime(expires)
        guard settings.keyFile != nil else {
            throw AdminRefusal(
                .conflict,
                "\(gossip.snapshot.own.name) has no key-file, so no other machine can join it; "
                    + "create one with hokmd keygen, and restart the node with it")
        }
        guard let secret = Key.generate(), let keyring = try? await gossip.keyring() else {
            throw AdminRefusal(.unavailable, "the node is stopping, or has no locked memory left")
        }
        let isIssued = book.withLock {
            $0.issue(secret, for: lifetime, under: keyring, now: now)
        }
        guard isIssued else {
            throw AdminRefusal(.conflict, "\(InvitationBook.entriesMax) invitations are open")
        }
        let fields = [("invitation", Key.text(of: secret.id)), ("expires", expires)]
        // The action `invite` is in the log already. This entry only adds the invitation's ID.
        try? await audit.sink?.record(AuditEvent("invitation issued", fields))
        let address = gossip.snapshot.own.address
        // Shells expand the brackets of an IPv6 address.
        let word = address.isIPv4 ? "\(address)" : "'\(address)'"
        let mode = settings.mode == .all ? Mode.all : .server
        return "sudo hokmd join \(word) \(secret.base64) --mode \(mode.text)"
    }

    /// Returns nil for a packet that is no request of a new node.
    func answer(_ packet: [UInt8], from source: Address) -> Task<[UInt8]?, Never>? {
        let typed = book.withLock { $0.request(in: packet) }
        let launches = typed == nil ? scaler?.status?.report.invited ?? [] : []
        guard typed != nil || !launches.isEmpty else { return nil }
        return Task {
            guard let keyring = try? await gossip.keyring() else { return nil }
            if let typed {
                let members = gossip.snapshot.present.map(\.name)
                let refusal = book.withLock {
                    $0.redeem(typed, members: members, keyring: keyring, now: now)
                }
                return typed.packet(with: await answer(typed, from: source, keyring, refusal))
            }
            for launch in launches {
                guard let secret = launch.secret(under: keyring),
                    let request = InvitationRequest(packet, secret: secret)
                else { continue }
                let refusal = await redeem(launch, for: request)
                return request.packet(with: await answer(request, from: source, keyring, refusal))
            }
            return nil
        }
    }

    /// Uses the invitation of a launch up, or returns the reason for a refusal.
    private func redeem(_ launch: LaunchTicket, for request: InvitationRequest) async -> String? {
        // Any request uses it up, so that replays can't fill the audit log.
        guard await scaler?.service?.redeem(launch) == true else {
            return "the invitation was used, or its launch was given up"
        }
        let instance = launch.instance
        return request.name == instance.name && request.mode == instance.mode
            ? nil : "the invitation was for \(instance) in mode \(instance.mode)"
    }

    private func answer(
        _ request: InvitationRequest, from source: Address, _ keyring: Keyring, _ refusal: String?
    ) async -> InvitationAnswer {
        guard audit.sink != nil || settings.auditLog == nil else {
            return .refused("the node is stopping")
        }
        let event = refusal == nil ? "invitation used" : "invitation refused"
        let fields =
            [
                ("invitation", Key.text(of: request.secret.id)), ("member", request.name),
                ("from", source.host),
            ] + (refusal.map { [("reason", $0)] } ?? [])
        log.notice("\(event)", metadata: Dictionary(fields.map { ($0, "\($1)") }) { $1 })
        do {
            try await audit.sink?.record(AuditEvent(event, fields))
        } catch { return .refused("the audit log cannot be written: \(error)") }
        if let refusal { return .refused(refusal) }

        var grant = InvitationGrant(keyring: keyring)
        grant.options = [Settings.row(\.cluster).name: settings.cluster.text]
        // Until all nodes have this release, the new node gets no configuration from its cluster.
        let state = configuration.state
        let unshared = Settings.shared.filter { _, key in
            [.rooms, .results, .database].contains(key.part) && state.status.version == nil
        }
        grant.configured = ([Settings.row(\.adminTokenFile)] + unshared.map(\.row))
            .filter { !state.settings.hasDefault($0) }.map(\.name)
        grant.members = gossip.snapshot.present.filter {
            $0.name != gossip.snapshot.own.name && !$0.isLaunched
        }
        .prefix(Self.membersMax).map { "\($0.address)" }
        return .granted(grant)
    }

    private var now: Instant { gossip.timeScale.instant(.now()) }
}
