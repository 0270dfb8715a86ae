internal import Text

/// A node of a YAML document, with its position in the file.
///
/// Only a subset of YAML is supported, to avoid surprises: no anchors and aliases (a few lines of
/// them can expand to gigabytes), no tags, no merge keys, no duplicate keys, and one document per
/// file. The caller decides how to interpret a plain scalar, so `07` can be a name, and `no` is
/// false only where a Boolean value is expected.
package struct YAMLNode: Equatable, Sendable {
    package let mark: SourcePosition
    package let content: Content

    package enum Content: Equatable, Sendable {
        case scalar(String, ScalarStyle)
        case sequence([YAMLNode])
        /// The entries in the order of the file, with unique keys.
        case mapping([Entry])
    }

    package enum ScalarStyle: Equatable, Sendable {
        /// Without quotation marks. The text may mean a number, a Boolean value or nothing.
        case plain
        /// In quotation marks or as a block (`|`, `>`). The value is always text.
        case quoted
    }

    package struct Entry: Equatable, Sendable {
        package let key: String
        package let keyMark: SourcePosition
        package let value: YAMLNode

        package init(key: String, keyMark: SourcePosition, value: YAMLNode) {
            self.key = key
            self.keyMark = keyMark
            self.value = value
        }
    }

    package init(mark: SourcePosition, content: Content) {
        self.mark = mark
        self.content = content
    }

    /// Parses a file in any encoding that `TextDecoder` supports.
    ///
    /// - Parameter file: the file's name in error messages.
    /// - Returns: `nil` if the file is empty or contains only comments.
    package static func parse(
        _ bytes: Span<UInt8>, file: String, limits: YAMLLimits = YAMLLimits()
    ) throws(YAMLError) -> YAMLNode? {
        guard bytes.count <= limits.bytesMax else {
            throw YAMLError(
                at: SourcePosition(file: file, line: 1, column: 1),
                "\(bytes.count) bytes, above the limit of \(limits.bytesMax)")
        }
        let text: [UInt8]
        do throws(TextError) {
            text = try TextDecoder.decode(bytes.withUnsafeBufferPointer { Array($0) })
        } catch {
            throw YAMLError(
                at: SourcePosition(file: file, line: error.line, column: error.column), error.reason
            )
        }
        var builder = TreeBuilder(EventReader(text, file: file), limits: limits)
        return try builder.stream()
    }

    /// Parses text that is already in memory.
    package static func parse(
        _ text: String, file: String, limits: YAMLLimits = YAMLLimits()
    ) throws(YAMLError) -> YAMLNode? {
        let bytes = [UInt8](text.utf8)
        return try parse(bytes.span, file: file, limits: limits)
    }
}
