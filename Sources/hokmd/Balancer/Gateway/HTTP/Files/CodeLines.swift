/// Makes scripts and style sheets smaller without parsing them.
enum CodeLines {
    /// The lines without their indentation, and without the comments that begin a line.
    static func lines(of source: [UInt8]) -> [String] {
        var lines = [String]()
        var isInComment = false
        for bytes in source.split(separator: UInt8(ascii: "\n")) {
            var code = bytes.drop { $0 == UInt8(ascii: " ") }
            if isInComment || code.starts(with: "/*".utf8) {
                let end = code.indices.first {
                    code[$0] == UInt8(ascii: "*") && code[$0...].starts(with: "*/".utf8)
                }
                isInComment = end == nil
                code = end.map { code[($0 + 2)...] } ?? []
            }
            guard !code.isEmpty, !code.starts(with: "//".utf8) else { continue }
            lines.append(String(decoding: code, as: UTF8.self))
        }
        return lines
    }
}
