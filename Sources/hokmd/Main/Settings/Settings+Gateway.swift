import Gateway
import Sockets

extension Settings {
    /// Each value lets a client name any address behind the wrong kind of proxy, so there is no default.
    func checkProxies() throws(SettingsError) {
        guard mode.hasBalancer, !gatewayLimits.proxies.isEmpty, gatewayLimits.proxyProtocol == nil
        else { return }
        throw .flag(
            "proxy-protocol-from needs proxy-protocol: set it to required if the proxy sends a PROXY "
                + "protocol header, or to never if it speaks HTTP and sets X-Forwarded-For")
    }

    /// This node's name: the configured one, the one in its state directory, or the host's name.
    /// This may block.
    var nodeName: String {
        name?.text ?? stateDirectory.flatMap { MachineFile(folder: $0.text).storedName }
            ?? SystemName.current.node
    }

    /// The address of the player port; nil if this node has none.
    var playersAddress: HostPort? {
        switch mode {
        case .all, .balancer: players ?? HostPort(host: "::", port: 8080)
        // A further server reads the file of its machine's main node, and must leave the port to it.
        case .server: players == nil || isFurther ? nil : players
        case .scaler: players
        }
    }

    /// Further servers of a machine read the balancer's file too, and must leave this port to it.
    var redirectAddress: HostPort? { mode.hasBalancer ? redirect : nil }

    /// The player port's certificate; nil if the port has no TLS.
    func certificate() throws(Failure) -> CertificateFiles? {
        switch (tlsCertificate, tlsKey) {
        case (let certificate?, let key?):
            CertificateFiles(
                certificate: certificate.text, key: key.text,
                contents: content(of: \.tlsCertificate).map { PackedFiles($0).pair })
        case (nil, nil): nil
        default:
            throw Failure(.badUsage, "--tls-cert and --tls-key go together: one of them is missing")
        }
    }

    var checksTokens: Bool { playersAddress != nil && site.auth != .off }

    /// The files of the player port, still without the brand.
    var webSite: WebSite {
        WebSite(
            basePath: site.basePath.prefix, embedOrigins: site.embedOrigins.map(\.text),
            pictureOrigins: site.pictureOrigins.map(\.text), requiresToken: site.auth == .required)
    }

    /// How long a stop takes to close the players' sockets if they can't move. In mode `all` a node must then
    /// stop within 5 s altogether.
    var playersSpread: Duration { mode == .all ? min(drainSpread, .seconds(1)) : drainSpread }

    /// How long a stopping server waits until other servers have taken over its rooms.
    var roomsDrainTime: Duration { mode == .server ? .seconds(60) : .seconds(1) }

    /// How long they may take them in steps. It fits into the 30 s that providers give a spot instance.
    var roomsRampTime: Duration { mode == .server ? .seconds(25) : .zero }

    /// How long a stop may take before the remaining services are cancelled. In mode `all` a node
    /// without a `state-dir` must be gone 5 s after SIGTERM.
    var stopTimeMax: Duration {
        mode == .all ? .milliseconds(4_500) : playersSpread + roomsDrainTime + .seconds(5)
    }

    /// The same if another disk may have to copy the store first. A replica has as long as a server,
    /// which service managers are configured to allow.
    var replicaStopTimeMax: Duration {
        stateDirectory == nil ? stopTimeMax : playersSpread + .seconds(65)
    }

    var originPolicy: OriginPolicy { OriginPolicy(allowed: origins.map(\.text)) }
}
