internal import AdminRoutes
internal import Glibc
internal import Platform
internal import Text

/// The file with the tokens of the admin port, one on each line.
package struct TokenFile: Sendable {
    /// Never empty.
    package private(set) var lines: [TokenLine] = []

    package init(path: String) throws(SecretFileError) {
        try self.init(try Self.read(path), path: path)
    }

    init(_ bytes: [UInt8], path: String) throws(SecretFileError) {
        let text: String
        do throws(TextError) {
            text = String(decoding: try TextDecoder.decode(bytes), as: UTF8.self)
        } catch { throw .malformed(path, line: error.line, reason: error.reason) }
        let rows = text.split(separator: "\n", omittingEmptySubsequences: false)
        if rows.dropFirst().allSatisfy(\.isEmpty), let line = TokenLine(only: rows[0]) {
            lines = [line]
            return
        }
        for (index, row) in rows.enumerated() {
            do throws(TokenLine.Mistake) {
                if let line = try TokenLine(row) { try add(line) }
            } catch { throw .malformed(path, line: index + 1, reason: error.reason) }
        }
        guard !lines.isEmpty else { throw .malformed(path, line: 1, reason: "there is no token") }
        // Releases without this role take a file's only line as a token for all actions.
        if rows.dropFirst().allSatisfy(\.isEmpty), lines[0].owner.role == .site {
            let reason = "a site's token must not be the only line; add a token for operators"
            throw .malformed(path, line: 1, reason: reason)
        }
    }

    static func read(_ path: String) throws(SecretFileError) -> [UInt8] {
        let bytesMax = AdminLimits.tokenFileBytesMax
        let bytes: [UInt8]?
        do { bytes = try PrivateFile.read(path, bytesMax: bytesMax + 1) } catch {
            throw .inaccessible(path, errno: error.number)
        }
        guard let bytes else { throw .exposed(path) }
        guard bytes.count <= bytesMax else { throw .inaccessible(path, errno: EFBIG) }
        return bytes
    }

    private mutating func add(_ line: TokenLine) throws(TokenLine.Mistake) {
        guard !lines.contains(where: { $0.secret == line.secret }) else {
            throw TokenLine.Mistake(reason: "an earlier line has the same token")
        }
        guard line.owner.name != nil || self.line(of: nil) == nil else {
            throw TokenLine.Mistake(reason: "only one token may have no name; write NAME:TOKEN")
        }
        lines.append(line)
    }

    var tokens: [AdminToken] { lines.map { AdminToken($0.secret, of: $0.owner) } }

    /// The first line of an operator; with nil, the line without a name.
    package func line(of name: String?) -> TokenLine? {
        operatorLines.first { $0.owner.name == name }
    }

    /// The line for a command that changes nothing.
    package var lineForReading: TokenLine {
        lines.first { $0.owner.role == .look } ?? operatorLines.first ?? lines[0]
    }

    /// The lines that commands can use.
    package var operatorLines: [TokenLine] { lines.filter { $0.owner.role != .site } }
}
