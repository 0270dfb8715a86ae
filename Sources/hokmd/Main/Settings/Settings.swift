import ClusterConfiguration
import Gateway
import Gossip
import Logging
import Rooms

/// The configuration of a node: every option with its default value. `Settings.table` contains the
/// options' names and descriptions, and `Settings.testTable` those for tests only.
struct Settings: Sendable {
    var mode = Mode.all
    var config: FilePath?
    var name: NodeName?
    var cluster = ClusterName.standard
    var join: [PeerAddress] = []
    var gossip: HostPort?
    var link: HostPort?
    var serverPorts = PortRange.standard
    var advertise: HostName?
    var advertiseGossipPort: PortNumber?
    var advertiseLinkPort: PortNumber?
    var machine: MachineName?
    var zone: ZoneName?
    var region: RegionName?
    var regionCopies = NodeLocation.Copies.same
    var isSpot = false
    var keyFile: FilePath?
    var stateDirectory: FolderPath?
    var bootstrapExpect = 0
    var players: HostPort?
    var tlsCertificate: FilePath?
    var tlsKey: FilePath?
    var redirect: HostPort?
    var acmeWebroot: FolderPath?
    var playersTLS = true
    var admin = HostPort(host: "127.0.0.1", port: 7801)
    var adminTokenFile: FilePath?
    var auditLog: FilePath?
    var auditFiles = 64
    var policy: FilePath?
    var dryRun = false
    var loops = 0
    /// Rows point directly into this and the next property, so their defaults exist only once.
    var rooms = RoomSettings()
    var gatewayLimits = GatewayLimits()
    var site = SiteOptions()
    var wordFilter: FilePath?
    var origins: [Origin] = []
    var drainSpread = Duration.seconds(10)
    var echo = false
    var logLevel = Logger.Level.info
    var logFormat = LogFormat.logfmt
    var timeScale = TimeScale.real
    /// By the name of each option that the file, a variable or a flag sets.
    var places: [String: Setting.Place] = [:]
    /// The content of the files that the cluster's options name, by option. Only the settings in force have it.
    var contents: [String: [UInt8]] = [:]
    /// Variables that are set but ignored, because the configuration file takes precedence.
    var unusedVariables: [String] = []
    /// Whether this launched server requires its scaler's tokens, but can't read their file.
    var isAdminLocked = false
    /// Whether this launched server records operators' actions in its scaler's audit log.
    var auditsAtScaler = false

    /// Every option, in the order of the documentation. To add an option, add a property with its
    /// default value above, or to `RoomSettings` or `GatewayLimits`, and a row here. The flag, the
    /// variable, the key in the file, the help, `config/hokmd.yaml`, `docs/configuration.md` and
    /// what launched servers inherit are all made from that row.
    static let table = nodeTable + siteTable

    private static let nodeTable: [Setting] = [
        Setting(
            "mode", \.mode, scope: .assigned,
            "The node's role: `server` hosts rooms, `balancer` keeps the players' connections, `scaler` adds and removes servers, and `all` does everything in one process."
        ),
        Setting(
            "config", optional: \.config, absent: "no file", inFile: false, scope: .machine,
            "The YAML configuration file."),
        Setting(
            "name", optional: \.name, absent: "the one in `state-dir`, or the host's name",
            scope: .assigned,
            "The node's name, unique in its cluster: letters, digits, `.`, `_` and `-`."
        ),
        Setting(
            "cluster", \.cluster, scope: .inherited,
            "The name of the node's cluster. Nodes with another cluster name are ignored."),
        Setting(
            "join", list: \.join, absent: "none: this node founds a cluster", scope: .assigned,
            "The `gossip` addresses of nodes of the cluster to join. The node tries them until one answers, and resolves host names again for each attempt."
        ),
        Setting(
            "gossip", optional: \.gossip,
            absent: "[::]:7946, which is all addresses of IPv6 and IPv4", scope: .assigned,
            "The UDP and TCP address on which nodes find each other. Port 0 picks a free port. Without a `key-file`, the node listens on loopback only."
        ),
        Setting(
            "link", optional: \.link, absent: "[::]:7947", scope: .assigned,
            "The TCP address on which a server accepts links from other nodes. Without a `key-file`, the server listens on loopback only."
        ),
        Setting(
            "server-ports", \.serverPorts, scope: .inheritedOnThisMachine,
            "The ports for additional servers on this machine, such as those that the scaler launches. Each server uses two, for `gossip` and `link`."
        ),
        Setting(
            "advertise", optional: \.advertise,
            absent: "the address at which the first other machine reaches this node",
            scope: .inheritedOnThisMachine,
            "The host at which other nodes reach this one, if it differs from the listening address. A host name is resolved every 10 s."
        ),
        Setting(
            "advertise-gossip-port", optional: \.advertiseGossipPort,
            absent: "the port of `gossip`", scope: .machine,
            "The UDP and TCP port at which other nodes reach `gossip`, if a container or a router maps it to another number."
        ),
        Setting(
            "advertise-link-port", optional: \.advertiseLinkPort, absent: "the port of `link`",
            scope: .machine,
            "The TCP port at which other nodes reach `link`, if it is mapped to another number."
        ),
        Setting(
            "machine", optional: \.machine,
            absent: "the host name; in a container, a name for the running kernel",
            scope: .assigned,
            "The computer on which this node runs. The cluster spreads its voters and each room's copies over machines."
        ),
        Setting(
            "zone", optional: \.zone, absent: "none", scope: .inheritedOnThisMachine,
            "The node's failure domain, such as a rack or a data centre. A room's copy is kept in another zone if there is one."
        ),
        Setting(
            "region", optional: \.region, absent: "none", scope: .inheritedOnThisMachine,
            "The node's geographic region. Rooms run in the region of the balancer that opened them. Region and zone together may have 31 characters."
        ),
        Setting(
            "region-copies", \.regionCopies, scope: .inheritedOnThisMachine,
            "The region that holds the copies of this server's rooms. With `other`, rooms survive the loss of their region, and each move waits for a round trip between regions."
        ),
        Setting(
            "spot", \.isSpot, scope: .inheritedOnThisMachine,
            "Whether this server runs on a spot instance. Its rooms are then copied to servers without this option, even if those are in the same zone or in another region."
        ),
        Setting(
            "key-file", optional: \.keyFile, absent: "none: loopback only",
            scope: .inheritedOnThisMachine,
            "The file with the cluster's keys, one per line. The node encrypts with the first key. `hokmd keygen` creates the file. It must be readable only by its owner, or also by its group if root owns it. SIGHUP reloads it."
        ),
        Setting(
            "state-dir", optional: \.stateDirectory, absent: "none", scope: .machine,
            "The folder in which a node stores its votes, the cluster's rooms and the addresses that it needs to rejoin. Without it, the node is a new voter after each start."
        ),
        Setting(
            "durability", \.rooms.durability, scope: .cluster(.rooms),
            "When rooms are written to a `state-dir` of the cluster. `auto` stores a room after each hand. It stores each move if the match belongs to an order or a pool, or while no other machine has a copy of the room. `move` stores each move, and games wait while no disk works. `off` stores nothing."
        ),
        Setting(
            "bootstrap-expect", \.bootstrapExpect, in: 0...200, scope: .machine,
            "The number of nodes that must meet to create a new cluster. Set it to more than half of the nodes that start together. With 0, a node without `join` creates one alone, and a node with `join` never does."
        ),
        Setting(
            "players", optional: \.players, absent: "[::]:8080 in the modes all and balancer",
            scope: .cluster(.listener),
            "The address for players' browsers and WebSocket clients. Port 0 picks a free port, which is logged."
        ),
        Setting(
            "admin", \.admin, scope: .assigned,
            "The address for operators, scrapers and health probes: `hokmd status`, `/metrics`, `/readyz`. An address other than loopback needs a token and TLS. Port 0 picks a free port."
        ),
        Setting(
            "admin-token-file", optional: \.adminTokenFile, absent: "no token", scope: .inherited,
            "A file with the admin port's token on one line, or with a line `NAME:ROLE:TOKEN` for each operator. It needs the same permissions as `key-file`. Clients must send the token as `Authorization: Bearer …`."
        ),
        Setting(
            "audit-log", optional: \.auditLog, absent: "none", scope: .inherited,
            "The file that records operators' actions. Each entry is chained to the previous one with the key in `FILE.key`; `hokmd audit verify` checks the chain. The node refuses actions while it cannot write the file. Launched servers write to their scaler's audit log."
        ),
        Setting(
            "audit-files", \.auditFiles, in: 1...10_000, scope: .machine,
            "How many older files of the audit log are kept, 16 MiB each. If there are more, the node deletes the oldest and records that in the audit log."
        ),
        Setting(
            "policy", optional: \.policy, absent: "the built-in policy, with all examples",
            scope: .machine,
            "This machine's file for the cluster's scaling policy, like `config/policy.yaml`."
        ),
        Setting(
            "dry-run", \.dryRun, scope: .cluster(.scaling),
            "Makes the scaler record its decisions without carrying them out, whatever the policy's mode."
        ),
        Setting(
            "tls-cert", optional: \.tlsCertificate, absent: "no TLS", scope: .cluster(.listener),
            "The player port's certificate with its chain, as PEM. The port then accepts only HTTPS and wss."
        ),
        Setting(
            "tls-key", optional: \.tlsKey, absent: "no TLS", scope: .cluster(.listener),
            "The private key of `tls-cert`, as PEM."),
        Setting(
            "redirect", optional: \.redirect, absent: "none", scope: .cluster(.listener),
            "A balancer's plain HTTP address, which redirects to `players`. The limits and the trusted proxies of `players` also apply to it."
        ),
        Setting(
            "acme-webroot", optional: \.acmeWebroot, absent: "none", scope: .machine,
            "The folder into which an ACME client, such as certbot, writes its challenges. Every balancer serves them, on `redirect` and on `players`."
        ),
        Setting(
            "players-tls", \.playersTLS, scope: .cluster(.listener),
            "Whether the player port uses `tls-cert`. With `false`, only the admin port uses it, which suits a node behind a proxy that terminates TLS."
        ),
        Setting(
            "loops", \.loops, in: 0...256, scope: .inherited,
            "The number of event loops for players' connections, each with a thread. 0 means one for each core that the process may use, within a container's CPU limit."
        ),
        Setting(
            "capacity", \.capacity, scope: .inherited,
            "The maximum number of players on this server who are connected or have just lost their connection. Further players get no seat on it. If the server needs seats that absent players hold, it ends the room that has been empty for longest. `auto` derives the number at startup from the node's CPU and memory."
        ),
        Setting(
            "overload-delay", \.rooms.overload.delayMax, in: .zero...(.milliseconds(40)),
            scope: .inherited,
            "An event loop with 500 players or more refuses new tables while its messages wait longer than this. 0 turns that off."
        ),
        Setting(
            "replicas", \.rooms.replicas, in: 2...3, scope: .cluster(.rooms),
            """
            How many servers hold each room, including its owner. With 3, acknowledged moves \
            survive the failure of two servers at once, and each move waits for both copies. Only \
            a cluster of five or more nodes is sure to continue after such a failure.
            """),
        Setting(
            "weight", \.rooms.weight.number, in: 1...1_000, scope: .machine,
            "This server's share of new rooms, in percent of a normal server's share: 10 for a canary that tests a new version. It also applies to rooms that move when servers join or leave."
        ),
        Setting(
            "standby", \.rooms.startsOnStandby, scope: .assigned,
            "Makes the server join without taking rooms, until the scaler assigns some or no other server is left. The scaler sets this for the servers that it launches in a rollout."
        ),
        Setting(
            "connections-max", \.gatewayLimits.connectionsMax, in: 1...1_000_000,
            scope: .cluster(.connections),
            "The maximum number of player connections; more are refused with 503."),
        Setting(
            "connections-per-address-max", \.gatewayLimits.connectionsPerAddressMax,
            in: 1...1_000_000,
            scope: .cluster(.players),
            "The maximum number of player connections from one IPv4 address or one IPv6 /64; an IPv6 /48 may have four times as many. Loopback is not counted. Behind a proxy that `proxy-protocol-from` does not name, all players have the proxy's address."
        ),
        Setting(
            "rooms-per-address-max", \.gatewayLimits.roomsPerAddressMax.quota,
            scope: .cluster(.players),
            "How many rooms one address may open in a minute, with `create` or `quick`. A room no longer counts once its player has left it. `auto` means 256, or `connections-per-address-max` if that is higher."
        ),
        Setting(
            "wrong-codes-per-address-max", \.gatewayLimits.wrongCodesPerAddressMax.quota,
            scope: .cluster(.players),
            "How many unknown room codes one address may try in a minute. `auto` means 64, or a quarter of `connections-per-address-max` if that is higher."
        ),
        Setting(
            "word-filter", optional: \.wordFilter, absent: "no filter", scope: .cluster(.players),
            "A file with the words that are refused in names and chat, one per line. An empty file switches the filter off."
        ),
        Setting(
            "allow-origin", list: \.origins, absent: "the same host only",
            scope: .cluster(.players),
            "An origin whose web pages may open game connections, besides the built-in client: scheme, host and port, as in https://play.example.org. `*` allows every page. Needed if a proxy does not forward `Host`."
        ),
        Setting(
            "proxy-protocol-from", list: \.gatewayLimits.proxies, absent: "none",
            scope: .cluster(.listener),
            "A network whose proxies are trusted to report the player's address, such as 10.0.0.0/8. They may use the PROXY protocol, version 1 or 2, or `X-Forwarded-For`. From any other address, a PROXY protocol header is refused, and `X-Forwarded-For` is ignored."
        ),
        Setting(
            "proxy-protocol", optional: \.gatewayLimits.proxyProtocol,
            absent: "none: `proxy-protocol-from` needs it", scope: .cluster(.listener),
            "Whether connections from `proxy-protocol-from` begin with a PROXY protocol header. `required` refuses connections without the header. `never` refuses connections with it, and takes the player's address from `X-Forwarded-For`. `optional` accepts both, so a client behind a proxy that only forwards TCP can forge its address."
        ),
        Setting(
            "hold", \.gatewayLimits.holdTimeMax, in: .seconds(1)...(.seconds(600)),
            scope: .cluster(.players),
            "How long a player's connection stays open while the room is unreachable. Then it is closed with code 1013 (try again later)."
        ),
        Setting(
            "drain-spread", \.drainSpread, in: .zero...(.seconds(600)), scope: .cluster(.draining),
            "The time over which a stopping node closes its players' connections if no other balancer can take them, so that they do not all reconnect at once. Mode `all` uses at most 1s. A client that can move to another balancer gets 4s to do so, or this time if it is shorter."
        ),
        Setting(
            "bots", \.rooms.botStrength, scope: .cluster(.rooms),
            "The strength of the bots that fill free seats."),
        Setting(
            "bot-think", \.rooms.botThinkTime.asSetting, scope: .cluster(.rooms),
            "How long a bot waits before a move: a random time in this range. Use `0` in tests. Below 220ms, rooms also skip the pauses in which the web client shows each move."
        ),
        Setting(
            "echo", \.echo, scope: .machine,
            "Adds `GET /v1/echo`, a WebSocket that returns each message of up to 16 MiB. It is meant for conformance suites and load generators, so do not enable it on a public port. With `?room=CODE`, each message must be smaller than 1 MiB and passes through the server that owns the room's code."
        ),
        Setting(
            "log-level", \.logLevel, scope: .inherited,
            "The lowest level that is logged. SIGHUP reloads it."),
        Setting(
            "log-format", \.logFormat, scope: .inherited,
            "The format of log lines."),
    ]
}
