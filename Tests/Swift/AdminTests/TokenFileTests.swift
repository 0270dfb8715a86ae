import Core
import FaultInjection
import Glibc
import Testing

@testable import Admin

@Suite struct TokenFileTests {
    private static let one = "0123456789abcdef"
    private static let two = "fedcba9876543210"

    private func owner(of given: String, in text: String) throws -> Operator? {
        AdminToken.owner(of: given, among: try TokenFile(Array(text.utf8), path: "f").tokens)
    }

    @Test func `a token of the first release may operate, whatever characters it has`() throws {
        let seed = TestSeed.value
        var random = Randomness(seed: seed)
        let characters = Array(UInt8(0x21)...0x7E) + Array(":::::::###".utf8)
        var tokens = ["#", ":", "a:", "a:b:", "::", "look:"].flatMap {
            [$0 + Self.one, Self.one + $0]
        }
        for length in 16...512 {
            let bytes = (0..<length).compactMap { _ in characters.randomElement(using: &random) }
            tokens.append(String(decoding: bytes, as: UTF8.self))
        }
        for token in tokens {
            let file = try TokenFile(Array("\(token)\r\n\n".utf8), path: "f")
            #expect(file.lines.map(\.bearer) == [token], "SEED=\(seed)")
            #expect(
                AdminToken.owner(of: token, among: file.tokens)?.role == .operate, "SEED=\(seed)")
        }
    }

    @Test func `named tokens are read as editors save them`() throws {
        let text = "\u{FEFF}# Team\r\n\r\n ops: \(Self.one)\t\r\nناظر : Look : #\(Self.two)  # wall"
        let utf16 = text.utf16.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] }
        for bytes in [Array(text.utf8), utf16] {
            let lines = try TokenFile(bytes, path: "f").lines
            #expect(
                lines.map(\.owner) == [Operator(name: "ops"), Operator(name: "ناظر", role: .look)])
            #expect(lines.map(\.bearer) == [Self.one, "#\(Self.two)"])
        }
    }

    @Test func `the file decides the name and the role, also if it has one line`() throws {
        let line = "wall:look:\(Self.one)"
        for given in [Self.one, "wall:\(Self.one)", line] {
            #expect(try owner(of: given, in: line) == Operator(name: "wall", role: .look))
        }
        for given in ["wall:operate:\(Self.one)", "ops:\(Self.one)", "wall", ""] {
            #expect(try owner(of: given, in: line) == nil)
        }
        #expect(try owner(of: Self.one, in: "ops:\(Self.one)\n") == Operator(name: "ops"))
        #expect(throws: SecretFileError.self) { try owner(of: Self.one, in: "#\(line)") }
    }

    @Test(arguments: [
        ("wall:watch:\(two)", "look or operate"), ("wall:short", "16 to 512"),
        ("the wall:\(two)", "a name must"), (":\(two)", "a name must"),
        ("wall:\u{A0}\(two)", "non-breaking space"), ("wall:\(one)", "the same token"),
        (two, "only one token"),
    ])
    func `a mistake is reported with its line and without the secret`(line: String, reason: String)
    {
        let error = #expect(throws: SecretFileError.self) {
            try owner(of: "", in: "\(Self.one)\n\(line)\n")
        }
        let text = error?.description ?? ""
        #expect(text.hasPrefix("f:2: ") && text.contains(reason) && !text.contains(Self.two))
    }

    @Test func `a login is recorded once for each operator and interval`() {
        var throttle = AuditedActions.loginThrottle
        let start = Instant.origin
        let admitted = [("ops", 0), ("ops", 599), ("wall", 599), ("ops", 600)].map { name, time in
            throttle.admit(Requester(address: "::1", name: name), now: start + .seconds(time))
                != nil
        }
        #expect(admitted == [true, false, true, true])
    }
}
