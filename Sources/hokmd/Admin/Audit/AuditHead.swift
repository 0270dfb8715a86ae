/// The number and the MAC of the last entry that a node has written. It is stored beside the log.
package struct AuditHead: Equatable, Sendable {
    package var sequence: UInt64
    package var mac: AuditMAC

    package init(sequence: UInt64, mac: AuditMAC) {
        self.sequence = sequence
        self.mac = mac
    }

    /// Parses `SEQUENCE:MAC`, the format of the head file and of the daemon's log.
    package init?(text: some StringProtocol) {
        let parts = text.split(separator: ":", maxSplits: 1)
        guard parts.count == 2, let sequence = UInt64(parts[0]), sequence < UInt64(Int64.max),
            let mac = AuditMAC(hex: parts[1].prefix { !$0.isWhitespace })
        else { return nil }
        self.init(sequence: sequence, mac: mac)
    }

    package var text: String { "\(sequence):\(mac)" }
}
