/// A parser of external input, as a function that accepts any bytes. It must return for every
/// input. It traps if the result breaks a rule that can be checked.
package enum FuzzTarget: String, CaseIterable, Sendable {
    /// The content of a sealed packet, and a SWIM machine that receives it.
    case packet
    /// Views, the messages about them, and the promises on disk.
    case view
    /// The messages about the cluster's configuration, its versions, and a node's stored copy.
    case configuration
    /// The frames of a WebSocket client.
    case websocket
    /// The header `Origin` of a browser, and the entries of the option `allow-origin`.
    case origin
    /// A word list, and the players' texts that it filters.
    case words
    /// A player's token, and the keys of `auth-keys-file`.
    case token
    /// A player's socket against OpenSSL's client, with cut reads.
    case stream
    case json
    /// A table's snapshot.
    case snapshot
    /// The frames between servers and the store, and the rooms that an import collects.
    case store
    /// The reports of nodes, and the messages that scalers send to each other and to servers.
    case metrics
    /// The state that a scaler gets when it takes over.
    case scalerState
    /// A day of the scaler's history.
    case minutes
    /// A trace for the backtest.
    case trace
    /// The address of a container engine.
    case endpoint

    package func run(_ bytes: [UInt8]) {
        switch self {
        case .packet:
            PacketFuzz.decode(bytes)
            PacketFuzz.deliver(bytes)
        case .view: ViewFuzz.decode(bytes)
        case .configuration: ConfigurationFuzz.decode(bytes)
        case .websocket: WebSocketFuzz.parse(bytes)
        case .origin: OriginFuzz.parse(bytes)
        case .words: WordFilterFuzz.filter(bytes)
        case .token: TokenFuzz.verify(bytes)
        case .stream: StreamFuzz.run(bytes)
        case .json: JSONFuzz.scan(bytes)
        case .snapshot: SnapshotFuzz.decode(bytes)
        case .store: StoreFuzz.decode(bytes)
        case .metrics: ReportFuzz.decode(bytes)
        case .scalerState: ScalerFuzz.takeOver(bytes)
        case .minutes: ScalerFuzz.history(bytes)
        case .trace: TraceFuzz.read(bytes)
        case .endpoint: EndpointFuzz.parse(bytes)
        }
    }
}
