/// A statement's parameter, in PostgreSQL's binary format.
struct PostgresValue {
    /// The OIDs in `pg_type`.
    enum Kind: UInt32 {
        case bytes = 17
        case integer = 20
        case text = 25
        case json = 114
        case bytesArray = 1_001
        case textArray = 1_009
        case integerArray = 1_016
    }

    let kind: Kind
    /// Nil for NULL.
    let encoded: [UInt8]?

    static func bytes(_ bytes: [UInt8]?) -> Self { Self(kind: .bytes, encoded: bytes) }
    static func json(_ text: [UInt8]?) -> Self { Self(kind: .json, encoded: text) }

    static func integer(_ number: (some BinaryInteger)?) -> Self {
        Self(kind: .integer, encoded: number.map { encode(Int64(clamping: $0)) })
    }

    /// All 64 bits of a number. It may become negative, so it must not be used for sorting.
    static func bits(_ number: UInt64) -> Self { .integer(Int64(bitPattern: number)) }

    static func text(_ text: String?) -> Self {
        Self(kind: .text, encoded: text.map { Array($0.withoutNUL.utf8) })
    }

    static func array(_ values: [[UInt8]?]) -> Self { array(.bytesArray, of: .bytes, values) }

    static func array(_ values: [String?]) -> Self {
        array(.textArray, of: .text, values.map { text($0).encoded })
    }

    static func array(_ values: [Int64?]) -> Self {
        array(.integerArray, of: .integer, values.map { $0.map(encode) })
    }

    private static func array(_ kind: Kind, of element: Kind, _ values: [[UInt8]?]) -> Self {
        // One dimension, NULLs allowed, the elements' type, their number, and the first index.
        var bytes = [1, 1, element.rawValue, UInt32(values.count), 1].flatMap(encode)
        for value in values {
            bytes += encode(Int32(value?.count ?? -1))
            bytes += value ?? []
        }
        return Self(kind: kind, encoded: bytes)
    }

    private static func encode(_ number: some FixedWidthInteger) -> [UInt8] {
        withUnsafeBytes(of: number.bigEndian) { Array($0) }
    }
}

/// A row of a result, in the binary format. NULL reads as 0 or as empty.
struct PostgresRow {
    let columns: [[UInt8]]

    func bytes(_ column: Int) -> [UInt8] { column < columns.count ? columns[column] : [] }
    func text(_ column: Int) -> String { String(decoding: bytes(column), as: UTF8.self) }
    func bits(_ column: Int) -> UInt64 { bytes(column).reduce(0) { $0 << 8 | UInt64($1) } }
    func integer(_ column: Int) -> Int64 { Int64(bitPattern: bits(column)) }
}

extension String {
    /// PostgreSQL's `text` can't hold U+0000, so this has U+FFFD in its place.
    var withoutNUL: String {
        guard utf8.contains(0) else { return self }
        return String(UnicodeScalarView(unicodeScalars.map { $0 == "\0" ? "\u{FFFD}" : $0 }))
    }
}
