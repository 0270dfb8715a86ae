internal import JSON

extension JSONWriter {
    /// Writes a whole number without a fraction, and an unknown one as `null`.
    mutating func measured(_ value: Double?) {
        guard let value else { return null() }
        if let whole = Int(exactly: value) { int(whole) } else { double(value) }
    }

    mutating func member(_ key: StaticString, measured value: Double?) {
        self.key(key)
        measured(value)
    }
}
