/// The type of a JSON value (RFC 8259 section 3).
public enum JSONKind: String, Sendable, Hashable {
    case null, bool, number, string, array, object
}
