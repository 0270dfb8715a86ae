internal import Core

/// Converts bytes to hexadecimal text and back, for the seeds and commitments of the protocol.
public enum Hex {
    /// Encodes bytes in lower case.
    public static func encode(_ bytes: some Sequence<UInt8>) -> String { bytes.hexText }

    /// Decodes text in either case.
    ///
    /// - Returns: `nil` unless the text is an even number of hexadecimal digits.
    public static func decode(_ text: String) -> [UInt8]? { [UInt8](hexText: text) }
}
