internal import Core

/// The first message of a new process. Its layout never changes, so that any two releases can find
/// out whether they have a format in common.
struct HandoverHello: Equatable {
    /// The format of the further messages. Its parts have tags and lengths, so a later release can add to them.
    static let format = 2
    /// The same with the node's copy of the cluster's configuration.
    static let configurationFormat = 3

    /// The formats that the new process reads.
    var formats = Self.format...Self.configurationFormat
    var version = Hokmd.version
    /// The values of the options on which the inherited identity, files and sockets depend.
    var options: [String: String]

    var message: HandoverMessage {
        HandoverMessage(.hello) { writer in
            writer.count(formats.lowerBound)
            writer.count(formats.upperBound)
            writer.text(version)
            for (name, value) in options.sorted(by: { $0.key < $1.key }) {
                writer.text(name)
                writer.text(value)
            }
        }
    }

    /// Throws if the sender can't take over from a process with `old`.
    func requireFit(after old: HandoverHello) throws(Failure) {
        guard formats.contains(Self.format) else {
            throw Failure(
                .failed,
                "version \(version) does not read handover format \(old.formats.upperBound) of version \(old.version), so it needs a restart"
            )
        }
        let changed = old.options.filter { options[$0.key] != $0.value }.keys.sorted()
        guard changed.isEmpty else {
            throw Failure(.failed, "a change of \(changed.joined(separator: ", ")) needs a restart")
        }
    }
}

extension HandoverHello {
    init(_ settings: Settings) {
        // The previous release compares these texts with its own, so the texts for the defaults must not change.
        let players = settings.playersAddress.map { _ in settings.players?.text ?? "0.0.0.0:8080" }
        options = [
            "mode": settings.mode.text, "name": settings.nodeName, "cluster": settings.cluster.text,
            "gossip": settings.gossip?.text ?? "0.0.0.0:7946",
            "advertise": settings.advertise?.text ?? "",
            "players": players ?? "", "admin": settings.admin.text,
            "loops": "\(settings.loops)", "key-file": settings.keyFile?.text ?? "",
            "state-dir": settings.stateDirectory?.text ?? "",
        ]
    }

    init(_ message: HandoverMessage) throws(Failure) {
        self = try message.decode { reader in
            let oldest = try reader.count(max: .max)
            let newest = try reader.count(max: .max)
            guard oldest <= newest else { throw WireError.badValue }
            let version = try reader.text(maxBytes: reader.remaining)
            var options: [String: String] = [:]
            while reader.remaining > 0 {
                let name = try reader.text(maxBytes: reader.remaining)
                options[name] = try reader.text(maxBytes: reader.remaining)
            }
            return HandoverHello(formats: oldest...newest, version: version, options: options)
        }
    }
}
