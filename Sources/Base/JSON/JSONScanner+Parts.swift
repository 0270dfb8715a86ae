/// Reads a large file part by part. A tree can take 80 times the memory of its text, so a reader
/// walks to the file's records and builds a tree of only one at a time.
extension JSONScanner {
    /// The most text for one tree. The largest records are results, with a few KiB.
    package static let partBytesMax = 1 << 20

    /// Reads the next value as a tree. Throws `.outOfRange` if it is longer than `partBytesMax`.
    @_lifetime(self: copy self)
    package mutating func part() throws(JSONError) -> JSONValue {
        if bytes.byteCount - position > Self.partBytesMax {
            var end = self
            end.skip()
            guard end.position - position <= Self.partBytesMax else {
                throw .outOfRange(at: position)
            }
        }
        return try JSONValue.value(from: &self)
    }

    /// One member of the next value as a tree; nil if that is no object with this key.
    package func part(_ name: StaticString) throws(JSONError) -> JSONValue? {
        var member = self
        guard member.descend(to: name) else { return nil }
        return try member.part()
    }

    /// Goes to a member of the next value: the last one with this key, as in `JSONValue`.
    ///
    /// - Returns: false, without moving, if the next value is no object with this key.
    @_lifetime(self: copy self)
    package mutating func descend(to name: StaticString) -> Bool {
        var cursor = self
        var isFound = false
        guard kind == .object, (try? cursor.enterObject()) != nil else { return false }
        while cursor.nextMember() {
            guard cursor.key(is: name) else { continue }
            self = cursor
            isFound = true
        }
        return isFound
    }

    /// Enters the next value if it is an array, and returns whether it is.
    @_lifetime(self: copy self)
    package mutating func enterIfArray() -> Bool {
        kind == .array && (try? enterArray()) != nil
    }
}
