internal import YAML

extension YAMLNode {
    /// Restores function calls that YAML has split.
    ///
    /// Within braces, YAML ends plain text at a comma. `{free: max(20%, 60)}` is therefore read as
    /// two keys, `free: max(20%` and `60)`. This method joins the parts of an open parenthesis
    /// again.
    func rejoiningCalls() -> YAMLNode {
        switch content {
        case .scalar: return self
        case .sequence(let elements):
            return YAMLNode(mark: mark, content: .sequence(elements.map { $0.rejoiningCalls() }))
        case .mapping(let entries):
            var joined: [Entry] = []
            for entry in entries {
                if let last = joined.last, let begun = last.value.openCall, entry.value.isNull {
                    let text = "\(begun), \(entry.key)"
                    let value = YAMLNode(mark: last.value.mark, content: .scalar(text, .plain))
                    joined[joined.count - 1] = Entry(
                        key: last.key, keyMark: last.keyMark, value: value)
                } else {
                    let value = entry.value.rejoiningCalls()
                    joined.append(Entry(key: entry.key, keyMark: entry.keyMark, value: value))
                }
            }
            return YAMLNode(mark: mark, content: .mapping(joined))
        }
    }

    /// The plain text of this node if it has an unclosed parenthesis.
    private var openCall: String? {
        guard case .scalar(let text, .plain) = content else { return nil }
        let open = text.utf8.count { $0 == UInt8(ascii: "(") }
        return open > text.utf8.count { $0 == UInt8(ascii: ")") } ? text : nil
    }
}
