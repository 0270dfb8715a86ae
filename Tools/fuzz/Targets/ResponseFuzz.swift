import HTTPClient

enum ResponseFuzz {
    /// NIO's parser gets the framing in place of the head, so no value may end or extend it.
    static func read(_ bytes: [UInt8]) {
        guard let framing = head(of: bytes)?.framing else { return }
        precondition(head(of: Array(framing.utf8))?.framing == framing, "the framing has changed")
    }

    private static func head(of bytes: [UInt8]) -> ResponseHead? {
        var reader = ResponseHead.Reader()
        do {
            for byte in bytes { if let head = try reader.read(byte) { return head } }
        } catch {}
        return nil
    }
}
