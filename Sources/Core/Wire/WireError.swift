/// The reason why received bytes could not be decoded. It never has the bytes themselves, since
/// errors are logged and the bytes may be secret.
public enum WireError: Error, Equatable {
    /// The bytes end before the value does.
    case truncated
    /// A varint is longer than 10 bytes, overflows 64 bits, or is not in its shortest form.
    case badVarint
    /// A length or count exceeds the limit that the caller gave.
    case tooLong
    /// Bytes that must be text are not valid UTF-8.
    case badText
    /// A value is not allowed in this field.
    case badValue
    /// More bytes follow after the end of the message.
    case trailing
}
