import Core
import Testing

@Suite struct TaggedStructTests {
    private struct Earlier: TaggedStruct {
        var name: String?
        var isOn = true

        static let fields: [WireField<Self>] = [.init(1, \.name, bytesMax: 8), .init(3, \.isOn)]
    }

    private struct Later: TaggedStruct {
        var name: String?
        var times: [Duration] = []
        var isOn = true

        static let fields: [WireField<Self>] = [
            .init(1, \.name), .init(2, \.times), .init(3, \.isOn),
        ]
        var isValid: Bool { times.count < 3 }
    }

    private func bytes(_ value: some WireValue) -> [UInt8] {
        var writer = WireWriter()
        writer.put(value)
        return writer.bytes
    }

    private func read<Value: WireValue>(_ bytes: [UInt8]) throws -> Value {
        var reader = WireReader(bytes.span.bytes)
        let value: Value = try reader.next()
        try reader.finish()
        return value
    }

    @Test func `only the fields that differ from their defaults are written`() {
        #expect(bytes(Later()) == [0])
        #expect(bytes(Later(name: "a", isOn: false)) == [8, 1, 3, 1, 1, 97, 3, 1, 0])
    }

    @Test func `two releases read each other's fields`() throws {
        let later = Later(name: "a", times: [.seconds(1)], isOn: false)
        #expect(try read(bytes(later)) == later)
        #expect(try read(bytes(later)) == Earlier(name: "a", isOn: false))
        #expect(try read(bytes(Earlier(name: "b"))) == Later(name: "b"))
    }

    @Test func `a field beyond its limit, an invalid value and a cut struct are refused`() {
        #expect(throws: WireError.tooLong) { try read(bytes(Later(name: "1234567"))) as Earlier }
        let long = bytes(Later(times: [.zero, .zero, .zero]))
        #expect(throws: WireError.badValue) { try read(long) as Later }
        #expect(throws: WireError.self) { try read(long.dropLast()) as Later }
    }
}
