/// Shortens the texts for operators. Their length is limited because they are sent to all nodes
/// every second.
enum DigestText {
    static let bytesMax = 400
    /// The valid times, in milliseconds since 1970. They fit into 64 bits as nanoseconds too.
    static let times: ClosedRange<Int64> = 0...9_000_000_000_000

    static func cut(_ text: String) -> String {
        guard text.utf8.count > bytesMax else { return text }
        var end = text.utf8.index(text.startIndex, offsetBy: bytesMax - 3)
        while end.samePosition(in: text.unicodeScalars) == nil {
            end = text.utf8.index(before: end)
        }
        return text[..<end] + "…"
    }
}
