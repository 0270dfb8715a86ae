import Gateway

enum WordFilterFuzz {
    /// Uses the bytes as a list and as a line of chat. No text before a listed word may hide it.
    static func filter(_ bytes: [UInt8]) {
        let text = String(decoding: bytes.prefix(800), as: UTF8.self)
        _ = (try? WordFilter(list: text))?.refuses(text, in: .chat)
        let isFound = (try? WordFilter(list: "idiot"))?.refuses("\(text) idiot", in: .chat)
        precondition(isFound == true, "the filter missed a listed word")
    }
}
