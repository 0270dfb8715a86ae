internal import Admin
internal import CKernel
internal import Core
internal import Gateway
internal import Glibc
internal import Gossip
internal import Keys
internal import NIOCore
internal import Platform

/// Checks what a node needs from the machine: ports, limits, the clock and randomness.
struct MachineCheck {
    let settings: Settings
    /// The systemd unit whose limits are checked instead of this process's limits.
    let service: ServiceSandbox?

    var findings: [CheckFinding] {
        ports + narrowPorts + advertised + acceptQueue + [
            descriptors, lockedMemory, clock, entropy,
        ]
    }

    // MARK: Ports

    private struct Port {
        let name: String
        let wanted: HostPort
        /// The address on which the node would listen; nil if the host is unknown.
        let address: SocketAddress?
        let kinds: [BoundSocket.Kind]

        init(_ name: String, _ wanted: HostPort, _ kinds: [BoundSocket.Kind] = [.stream]) {
            self.name = name
            self.wanted = wanted
            self.kinds = kinds
            address = SocketAddress.listening(on: wanted.host, port: wanted.port)
        }

        /// Why a node could not listen on the port now; nil if it could.
        var refusal: ListenError? {
            guard let address else { return .unknownHost(wanted.host) }
            for kind in kinds {
                do throws(IOError) {
                    close(try BoundSocket(address, kind).descriptor)
                } catch { return ListenError(error.errnoCode, address) }
            }
            return nil
        }

        /// Whether the two ports exclude each other: they have the same number, and the same
        /// address or one of them all addresses.
        func excludes(_ other: Port) -> Bool {
            guard let address, let otherAddress = other.address, let port = address.port,
                port != 0, port == otherAddress.port
            else { return false }
            let hosts = [address.ipAddress, otherAddress.ipAddress]
            return hosts[0] == hosts[1] || hosts.contains("::")
                || hosts.contains("0.0.0.0") && address.protocol == otherAddress.protocol
        }
    }

    private var wanted: [Port] {
        var ports = [
            Port("gossip", settings.gossipAddress, [.datagram, .stream])
        ]
        if settings.mode.hasRooms {
            ports.append(Port("link", settings.linkAddress))
        }
        if let players = settings.playersAddress { ports.append(Port("players", players)) }
        if let redirect = settings.redirectAddress { ports.append(Port("redirect", redirect)) }
        return ports + [Port("admin", settings.admin)]
    }

    private var ports: [CheckFinding] {
        let wanted = wanted
        for (index, port) in wanted.enumerated() {
            guard let other = wanted[..<index].first(where: port.excludes) else { continue }
            return [
                CheckFinding(
                    "port \(port.name)", .error,
                    "\(port.wanted.text): this node's \(other.name) port is the same; choose another with --\(port.name)"
                )
            ]
        }
        let refused = wanted.map { ($0, $0.refusal) }
        // If this node is already running, it uses the ports itself, which is not an error.
        let isTaken = refused.contains { if case .taken = $0.1 { true } else { false } }
        let isRunning = isTaken && isNodeRunning
        return refused.map { port, refusal in
            let subject = "port \(port.name)"
            let address = port.wanted.text
            switch refusal {
            case nil: return CheckFinding(subject, .ok, "\(address): free")
            case .taken where isRunning && PortOwner(of: port.wanted)?.isOtherProgram != true:
                return CheckFinding(
                    subject, .ok, "\(address): used by the running node \(settings.nodeName)")
            case .taken:
                return CheckFinding(
                    subject, .error,
                    "\(address): \(PortOwner.taken(address)); choose another with --\(port.name)")
            case .notPermitted where serviceMayOpenLowPorts:
                return CheckFinding(subject, .ok, "\(address): only the service may open it")
            case let refusal?: return CheckFinding(subject, .error, refusal.description)
            }
        }
    }

    /// The operator may have edited any address, so one sign of the node is enough.
    private var isNodeRunning: Bool {
        if AdminClient.status(of: settings)?.ownName == settings.nodeName { return true }
        if let folder = settings.stateDirectory?.text,
            let lock = try? File(StateFile.lock.path(in: folder))
        {
            defer { lock.close() }
            if flock(lock.descriptor, LOCK_SH | LOCK_NB) != 0, errno == EWOULDBLOCK { return true }
        }
        guard
            let keyring = try? settings.keyFile.map({ try KeyFile.read($0.text) })
                ?? DevelopmentKey(cluster: settings.cluster.text).present()
        else { return false }
        let addresses = Set(settings.gossipAddress.local.seed.resolved())
        return NodeProbe.answers(at: addresses, cluster: settings.cluster.text, keyring: keyring)
            .values.contains { if case .node(settings.nodeName, _) = $0 { true } else { false } }
    }

    /// Finds ports that look open to other machines, but miss the address by which those reach this one.
    private var narrowPorts: [CheckFinding] {
        let own = OwnAddress(bound: Address(high: 0, low: 0, port: 0)).towards()
        return wanted.compactMap { port in
            let host = port.wanted.host
            let isForOthers = !Loopback.includes(host)
            guard let bound = Address(port.address),
                host == "0.0.0.0" && !own.isIPv4 || isForOthers && bound.isLoopback
            else { return nil }
            return CheckFinding(
                "port \(port.name)", .warning,
                "\(port.wanted.text) is only \(bound.isLoopback ? bound.host : "for IPv4"), but this "
                    + "machine's address is \(own.host); set \(port.name) to [::]:\(bound.port)")
        }
    }

    /// Checks the host that the node announces to others, if `advertise` is set.
    private var advertised: [CheckFinding] {
        guard let host = settings.advertise?.text,
            let bound = try? settings.gossipAddress.seed.ownAddress()
        else { return [] }
        let subject = "advertise"
        guard let named = NameLookup.addresses(of: host), !named.isEmpty else {
            return [CheckFinding(subject, .error, "\(host): no such host")]
        }
        let isName = Address(host: host, port: 0) == nil
        if let address = OwnAddress(bound: bound).among(named) {
            return [CheckFinding(subject, .ok, isName ? "\(host): \(address.host)" : host)]
        }
        let hosts = isName ? named.map(\.host).joined(separator: " or ") : "this address"
        let fault = "\(host): other machines cannot reach a node on \(bound.host) at \(hosts)"
        return [
            CheckFinding(subject, .warning, isName ? "\(fault), so it ignores the name" : fault)
        ]
    }

    private var serviceMayOpenLowPorts: Bool {
        settings.config?.text == PackageService.configuration
            && access(PackageService.lowPortsFile, F_OK) == 0
    }

    // MARK: Limits

    /// Checks how many players' connections the kernel queues until the node accepts them.
    private var acceptQueue: [CheckFinding] {
        // Some sandboxes hide the file.
        let digits = File.content("/proc/sys/net/core/somaxconn").filter { !$0.isWhitespace }
        guard settings.playersAddress != nil, let allowed = Int(digits) else { return [] }
        return [Self.acceptQueue(allowed: allowed)]
    }

    static func acceptQueue(allowed: Int) -> CheckFinding {
        let subject = "accept queue"
        let wanted = Int(BoundSocket.acceptQueueMax)
        return allowed >= wanted
            ? CheckFinding(subject, .ok, "\(wanted) connections")
            : CheckFinding(
                subject, .warning,
                "\(allowed) connections instead of \(wanted): when many players come back at once, some wait "
                    + "seconds; sysctl net.core.somaxconn=\(wanted)")
    }

    private var descriptors: CheckFinding {
        Self.descriptors(
            connectionsMax: settings.gatewayLimits.connectionsMax,
            allowed: service?.limit("LimitNOFILE") ?? DescriptorLimit.attainable)
    }

    static func descriptors(connectionsMax: Int, allowed: Int) -> CheckFinding {
        let needed = DescriptorLimit.expected(connections: connectionsMax)
        let admitted = DescriptorLimit.connections(connectionsMax, allowed: allowed)
        let text = "\(allowed) allowed, connections-max \(connectionsMax)"
        return admitted == connectionsMax
            ? CheckFinding("descriptors", .ok, text)
            : CheckFinding(
                "descriptors", .warning,
                "\(text) needs \(needed): only \(admitted) players are admitted; raise LimitNOFILE")
    }

    /// Bytes for the cluster's keys: eight in a keyring and the keys derived from them, each on
    /// memory pages of its own.
    private static let lockedBytes = 1 << 20

    private var lockedMemory: CheckFinding {
        let subject = "locked memory"
        guard Key.generate() != nil else {
            return CheckFinding(subject, .error, "none is available for keys: raise LimitMEMLOCK")
        }
        let mayLock = service?.limit("LimitMEMLOCK").map { $0 >= Self.lockedBytes }
        return mayLock ?? (hokmd_may_lock_memory(Self.lockedBytes) != 0)
            ? CheckFinding(subject, .ok, "keys are not swapped out")
            : CheckFinding(
                subject, .warning,
                "less than \(Self.lockedBytes) bytes allowed: keys may be swapped out; raise LimitMEMLOCK"
            )
    }

    // MARK: Clock and randomness

    private var clock: CheckFinding {
        guard SystemClock.seconds >= NodeClock.secondsMin else {
            return CheckFinding(
                "clock", .error, "wrong by years: no certificate or token would be valid")
        }
        switch hokmd_clock_is_synchronised() {
        case 1: return CheckFinding("clock", .ok, "synchronised")
        case 0:
            return CheckFinding(
                "clock", .warning, "not synchronised: install chrony or systemd-timesyncd")
        default: return CheckFinding("clock", .ok, "plausible; synchronisation is unknown")
        }
    }

    private var entropy: CheckFinding {
        hokmd_entropy_is_ready() != 0
            ? CheckFinding("entropy", .ok, "the kernel has enough")
            : CheckFinding("entropy", .error, "the kernel has none yet: cards cannot be shuffled")
    }
}
