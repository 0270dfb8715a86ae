internal import JSON

/// The 64-bit FNV-1a hash (Fowler, Noll, Vo) of a JSON tree. It leaves out the times that are left
/// for a turn and until a rematch, since they differ between viewers.
struct TreeDigest {
    private(set) var value: UInt64 = 0xCBF2_9CE4_8422_2325

    mutating func add(_ tree: JSONValue) {
        switch tree {
        case .null: add(byte: 0)
        case .bool(let bool): add(byte: bool ? 1 : 2)
        case .int(let int): add(word: UInt64(bitPattern: int), tag: 3)
        case .double(let double): add(word: double.bitPattern, tag: 4)
        case .string(let text): add(text)
        case .array(let elements):
            add(word: UInt64(elements.count), tag: 5)
            for element in elements { add(element) }
        case .object(let members):
            add(byte: 6)
            for member in members where member.key != "deadline_ms" && member.key != "starts_ms" {
                add(member.key)
                add(member.value)
            }
            add(byte: 7)
        }
    }

    private mutating func add(_ text: String) {
        add(byte: 8)
        for byte in text.utf8 { add(byte: byte) }
        add(byte: 0xFF)
    }

    private mutating func add(word: UInt64, tag: UInt8) {
        add(byte: tag)
        for shift in stride(from: 0, to: 64, by: 8) {
            add(byte: UInt8(truncatingIfNeeded: word >> UInt64(shift)))
        }
    }

    private mutating func add(byte: UInt8) {
        value = (value ^ UInt64(byte)) &* 0x100_0000_01B3
    }
}
