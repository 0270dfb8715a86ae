import Glibc

/// The limit of files and sockets that this process may have open.
enum DescriptorLimit {
    /// Descriptors that a node needs besides its players' connections: 256 connections that it
    /// refuses with a response, as many requests from other nodes, 768 connections of operators, a
    /// link to each server from each event loop, and files. Without this reserve, many players
    /// could keep a voter from voting.
    private static let others = 2_048

    /// The limit that a node needs to accept this many players' connections.
    static func expected(connections: Int) -> Int { connections + others }

    /// Raises the limit of open files, and returns how many of these connections the node can accept.
    static func raise(forConnections wanted: Int) -> Int {
        connections(wanted, allowed: raise(to: expected(connections: wanted)))
    }

    /// How many players' connections a node can accept if `wanted` are configured and it may open
    /// `allowed` descriptors.
    static func connections(_ wanted: Int, allowed: Int) -> Int {
        max(1, min(wanted, allowed - min(others, allowed / 2)))
    }

    /// The highest limit that `raise` can set.
    static var attainable: Int {
        var limit = rlimit()
        guard getrlimit(resource, &limit) == 0 else { return 0 }
        return Int(clamping: limit.rlim_max)
    }

    private static var resource: __rlimit_resource_t {
        __rlimit_resource_t(RLIMIT_NOFILE.rawValue)
    }

    /// Raises the limit to `wanted`, or as far as the system allows without special rights, and
    /// returns the new limit. Shells start programs with a limit of 1,024, which is less than the
    /// promised number of players.
    static func raise(to wanted: Int) -> Int {
        var limit = rlimit()
        guard getrlimit(resource, &limit) == 0 else {
            return 0
        }
        let target = min(rlim_t(max(0, wanted)), limit.rlim_max)
        if limit.rlim_cur < target {
            var raised = limit
            raised.rlim_cur = target
            if setrlimit(resource, &raised) == 0 { limit = raised }
        }
        return Int(clamping: limit.rlim_cur)
    }
}
