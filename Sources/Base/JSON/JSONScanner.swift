/// Reads a JSON text value by value, without building a tree.
///
/// `init` checks the syntax of the whole text (`JSONGrammar`). Later calls fail only if a value has
/// another type or size than the caller requested. Only strings are allocated.
///
///     var scanner = try JSONScanner(frame)
///     try scanner.enterObject()
///     while scanner.nextMember() {
///         if scanner.key(is: "seat") { seat = try scanner.int() }
///     }
///
/// Values that the caller does not read are skipped. After a read that threw, the same value can be
/// read as another type. Duplicate keys are returned too. In a loop like the one above the last one
/// counts, as in browsers.
public struct JSONScanner: ~Escapable {
    /// The default of `depthMax`. Messages of the player protocol have at most four levels.
    public static let depthMaxDefault = 16

    /// What is at `position`.
    private enum Place {
        case beforeValue
        /// The first byte after an opening bracket.
        case opened
        case afterValue
    }

    let bytes: RawSpan
    /// The index of the next byte. Before a value, this is its first byte.
    private(set) var position = 0
    private var place = Place.beforeValue
    /// The index after the opening quote of the last key.
    private var keyStart = 0

    /// Checks the text. Throws `.syntax` or `.tooDeep`.
    ///
    /// - Parameter depthMax: how deeply arrays and objects may be nested, 0...64. 0 allows none.
    @_lifetime(copy bytes)
    public init(
        _ bytes: RawSpan, depthMax: Int = JSONScanner.depthMaxDefault
    ) throws(JSONError) {
        var grammar = JSONGrammar(bytes, depthMax: depthMax)
        try grammar.check()
        self.bytes = bytes
        skipSpace()
    }

    /// The type of the next value; nil if there is none at this position.
    public var kind: JSONKind? {
        guard place == .beforeValue else { return nil }
        switch bytes.byte(position) {
        case UInt8(ascii: "{"): return .object
        case UInt8(ascii: "["): return .array
        case UInt8(ascii: "\""): return .string
        case UInt8(ascii: "t"), UInt8(ascii: "f"): return .bool
        case UInt8(ascii: "n"): return .null
        default: return .number
        }
    }

    /// Enters the next value, an object. Call `nextMember` until it returns false to leave it.
    @_lifetime(self: copy self)
    public mutating func enterObject() throws(JSONError) {
        try expect(.object)
        position += 1
        place = .opened
    }

    /// Enters the next value, an array. Call `nextElement` until it returns false to leave it.
    @_lifetime(self: copy self)
    public mutating func enterArray() throws(JSONError) {
        try expect(.array)
        position += 1
        place = .opened
    }

    /// Goes to the next member of the current object. At the end of the object, leaves it and
    /// returns false.
    @_lifetime(self: copy self)
    public mutating func nextMember() -> Bool {
        guard advance() else { return false }
        // In an array, which the caller should not read with this function, there is no key here.
        // Its elements are then returned as members instead of causing a trap.
        guard bytes.byte(position) == UInt8(ascii: "\"") else { return true }
        keyStart = position + 1
        skipString()
        skipSpace()
        if position < bytes.byteCount, bytes.byte(position) == UInt8(ascii: ":") { position += 1 }
        skipSpace()
        return position < bytes.byteCount
    }

    /// Goes to the next element of the current array. At the end of the array, leaves it and
    /// returns false.
    @_lifetime(self: copy self)
    public mutating func nextElement() -> Bool {
        advance()
    }

    /// Whether the key of the current member equals `name`.
    public func key(is name: StaticString) -> Bool {
        text(from: keyStart, is: name)
    }

    /// Copies the key of the current member. A key with half a surrogate pair gives U+FFFD.
    public func key() -> String {
        text(from: keyStart) ?? "\u{FFFD}"
    }

    /// Skips the next value with everything in it.
    @_lifetime(self: copy self)
    public mutating func skip() {
        guard let kind else { return }
        switch kind {
        case .string: skipString()
        case .object, .array: skipContainer()
        case .null, .bool, .number: skipScalar()
        }
        place = .afterValue
    }

    /// Reads the next value as it is written, but without the white space between its tokens.
    /// Numbers keep all their digits.
    @_lifetime(self: copy self)
    package mutating func compactText() -> [UInt8] {
        var cursor = self
        skip()
        var text: [UInt8] = []
        while cursor.position < position {
            let start = cursor.position
            if bytes.byte(start) == UInt8(ascii: "\"") {
                cursor.skipString()
            } else {
                cursor.position += 1
            }
            for index in start..<cursor.position { text.append(bytes.byte(index)) }
            cursor.skipSpace()
        }
        return text
    }

    /// Throws unless the next value has this type.
    func expect(_ expected: JSONKind) throws(JSONError) {
        precondition(place == .beforeValue, "there is no next value, or it was read already")
        guard let kind, kind == expected else {
            throw .mismatch(expected: expected, found: kind ?? .null, at: position)
        }
    }

    /// The index after the number, bool or null that starts at `position`.
    var scalarEnd: Int {
        var end = position
        while end < bytes.byteCount {
            switch bytes.byte(end) {
            case UInt8(ascii: ","), UInt8(ascii: "]"), UInt8(ascii: "}"): return end
            case let byte where byte.isSpace: return end
            default: end += 1
            }
        }
        return end
    }

    @_lifetime(self: copy self)
    private mutating func advance() -> Bool {
        skip()
        skipSpace()
        guard position < bytes.byteCount else { return false }
        switch bytes.byte(position) {
        case UInt8(ascii: "}"), UInt8(ascii: "]"):
            position += 1
            place = .afterValue
            return false
        case UInt8(ascii: ","):
            position += 1
            skipSpace()
        default: break
        }
        place = .beforeValue
        return true
    }

    @_lifetime(self: copy self)
    private mutating func skipScalar() {
        position = scalarEnd
    }

    @_lifetime(self: copy self)
    private mutating func skipString() {
        position += 1
        while bytes.byte(position) != UInt8(ascii: "\"") {
            position += bytes.byte(position) == UInt8(ascii: "\\") ? 2 : 1
        }
        position += 1
    }

    @_lifetime(self: copy self)
    private mutating func skipContainer() {
        var depth = 0
        repeat {
            switch bytes.byte(position) {
            case UInt8(ascii: "{"), UInt8(ascii: "["):
                depth += 1
                position += 1
            case UInt8(ascii: "}"), UInt8(ascii: "]"):
                depth -= 1
                position += 1
            case UInt8(ascii: "\""): skipString()
            default: position += 1
            }
        } while depth > 0
    }

    @_lifetime(self: copy self)
    private mutating func skipSpace() {
        while position < bytes.byteCount, bytes.byte(position).isSpace { position += 1 }
    }
}
