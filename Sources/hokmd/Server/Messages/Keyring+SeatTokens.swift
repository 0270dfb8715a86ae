public import Keys
public import PlayerProtocol

extension Keyring {
    /// The keys that encrypt players' seat tokens. They are derived from the cluster's keys, so
    /// every node can open the tokens of every other node.
    ///
    /// - Returns: `nil` if the system has no locked memory left.
    public var seatTokens: SeatTokens? {
        seatKeys.map { keys in
            SeatTokens(keys: keys.map { $0.withUnsafeBytes { Array($0) } }, generation: generation)
        }
    }
}
