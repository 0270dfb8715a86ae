extension Encodable {
    /// The value as JSON text. `JSONName` gives the names of the members.
    ///
    /// Foundation's encoder would change the released formats. This one keeps the members in the
    /// order of their declaration, and writes nil and numbers that are not finite as `null`.
    package var encodedJSON: [UInt8] {
        let encoder = OrderedEncoder()
        encoder.write(self)
        return encoder.writer.bytes
    }
}

extension JSONWriter {
    /// Writes a whole number without a fraction.
    package mutating func number(_ value: Double) {
        if let whole = Int(exactly: value) { int(whole) } else { double(value) }
    }

    package mutating func member(_ name: StaticString, encoding value: some Encodable) {
        key(name)
        raw(value.encodedJSON)
    }
}

/// The name of a member in JSON, which is its property's name in snake case: `ageSeconds` is `age_seconds`, and
/// `per1000Matches` is `per_1000_matches`. A key of this type is written as it is.
package struct JSONName: CodingKey {
    package let stringValue: String
    package var intValue: Int? { nil }

    /// The property for the member `self`, which is a keyword in Swift.
    private static let selfProperty = "ownName"

    package init(stringValue: String) { self.stringValue = stringValue }
    package init?(intValue: Int) { nil }

    package static func name(of key: any CodingKey) -> String {
        guard !(key is JSONName) else { return key.stringValue }
        guard key.stringValue != selfProperty else { return "self" }
        var name = ""
        var previous = Character("_")
        for letter in key.stringValue {
            if letter.isUppercase || letter.isNumber && previous.isLowercase { name += "_" }
            name += letter.lowercased()
            previous = letter
        }
        return name
    }

    /// The reverse of `name(of:)`.
    package static func property(for name: String) -> JSONName {
        let words = name.split(separator: "_").enumerated().map { index, word in
            index == 0 ? String(word) : word.prefix(1).uppercased() + word.dropFirst()
        }
        return JSONName(stringValue: name == "self" ? selfProperty : words.joined())
    }
}

/// Writes each value at once. So a type may open one container only, and no nested one.
private final class OrderedEncoder: Encoder {
    var writer = JSONWriter(reserving: 256)
    /// Closes the container of the value that is being written.
    private var close: ((inout JSONWriter) -> Void)?

    var codingPath: [any CodingKey] { [] }
    var userInfo: [CodingUserInfoKey: Any] { [:] }

    func write(_ value: some Encodable) {
        switch value {
        case let text as String: writer.string(text)
        case let flag as Bool: writer.bool(flag)
        case let number as Double: writer.number(number)
        case let number as Float: writer.number(Double(number))
        case let number as any FixedWidthInteger: writer.int(number)
        default:
            let outer = close.take()
            do {
                try value.encode(to: self)
            } catch { preconditionFailure("\(type(of: value)) is not plain data: \(error)") }
            close?(&writer)
            close = outer
        }
    }

    func container<Key: CodingKey>(keyedBy type: Key.Type) -> KeyedEncodingContainer<Key> {
        writer.beginObject()
        close = { $0.endObject() }
        return KeyedEncodingContainer(Container<Key>(encoder: self))
    }

    func unkeyedContainer() -> any UnkeyedEncodingContainer {
        writer.beginArray()
        close = { $0.endArray() }
        return Container<JSONName>(encoder: self)
    }

    func singleValueContainer() -> any SingleValueEncodingContainer {
        Container<JSONName>(encoder: self)
    }
}

private struct Container<Key: CodingKey>: KeyedEncodingContainerProtocol, UnkeyedEncodingContainer,
    SingleValueEncodingContainer
{
    let encoder: OrderedEncoder
    private(set) var count = 0
    var codingPath: [any CodingKey] { [] }

    mutating func encodeNil() { count += 1; encoder.writer.null() }
    mutating func encode(_ value: some Encodable) { count += 1; encoder.write(value) }
    func encodeNil(forKey key: Key) { encode(String?.none, forKey: key) }

    func encode(_ value: some Encodable, forKey key: Key) {
        encoder.writer.key(text: JSONName.name(of: key))
        encoder.write(value)
    }

    // The standard library has a default for each of these types, and it would leave nil out.
    func encodeIfPresent(_ value: String?, forKey key: Key) { encode(value, forKey: key) }
    func encodeIfPresent(_ value: Bool?, forKey key: Key) { encode(value, forKey: key) }
    func encodeIfPresent(_ value: Double?, forKey key: Key) { encode(value, forKey: key) }
    func encodeIfPresent(_ value: Float?, forKey key: Key) { encode(value, forKey: key) }
    func encodeIfPresent(_ value: Int?, forKey key: Key) { encode(value, forKey: key) }
    func encodeIfPresent(_ value: Int8?, forKey key: Key) { encode(value, forKey: key) }
    func encodeIfPresent(_ value: Int16?, forKey key: Key) { encode(value, forKey: key) }
    func encodeIfPresent(_ value: Int32?, forKey key: Key) { encode(value, forKey: key) }
    func encodeIfPresent(_ value: Int64?, forKey key: Key) { encode(value, forKey: key) }
    func encodeIfPresent(_ value: UInt?, forKey key: Key) { encode(value, forKey: key) }
    func encodeIfPresent(_ value: UInt8?, forKey key: Key) { encode(value, forKey: key) }
    func encodeIfPresent(_ value: UInt16?, forKey key: Key) { encode(value, forKey: key) }
    func encodeIfPresent(_ value: UInt32?, forKey key: Key) { encode(value, forKey: key) }
    func encodeIfPresent(_ value: UInt64?, forKey key: Key) { encode(value, forKey: key) }
    func encodeIfPresent(_ value: (some Encodable)?, forKey key: Key) { encode(value, forKey: key) }

    func nestedContainer<Nested>(keyedBy: Nested.Type, forKey: Key) -> KeyedEncodingContainer<
        Nested
    > { unsupported() }
    func nestedContainer<Nested>(keyedBy: Nested.Type) -> KeyedEncodingContainer<Nested> {
        unsupported()
    }
    func nestedUnkeyedContainer(forKey: Key) -> any UnkeyedEncodingContainer { unsupported() }
    func nestedUnkeyedContainer() -> any UnkeyedEncodingContainer { unsupported() }
    func superEncoder(forKey: Key) -> any Encoder { unsupported() }
    func superEncoder() -> any Encoder { unsupported() }

    private func unsupported() -> Never { preconditionFailure("use a struct for a nested value") }
}
