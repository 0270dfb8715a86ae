internal import CYAML
internal import Text

/// Wraps libyaml's parser. It returns one event per call and throws errors with their position in
/// the file.
struct EventReader: ~Copyable {
    private let parser: UnsafeMutablePointer<yaml_parser_t>
    /// A copy of the text. libyaml reads from it during parsing, so it must exist as long as the
    /// parser.
    private let input: UnsafeMutableBufferPointer<UInt8>
    private let file: String
    private let hasMaskedAddresses: Bool

    /// - Parameter text: UTF-8 text as returned by `TextDecoder`.
    init(_ text: [UInt8], file: String) {
        let masked = UnquotedAddress.masked(text)
        hasMaskedAddresses = masked != nil
        let bytes = masked ?? text
        parser = .allocate(capacity: 1)
        input = .allocate(capacity: bytes.count)
        self.file = file
        _ = input.initialize(from: bytes)
        precondition(yaml_parser_initialize(parser) == 1, "no memory for a YAML parser")
        yaml_parser_set_encoding(parser, YAML_UTF8_ENCODING)
        yaml_parser_set_input_string(parser, input.baseAddress, input.count)
    }

    deinit {
        yaml_parser_delete(parser)
        parser.deallocate()
        input.deallocate()
    }

    mutating func next() throws(YAMLError) -> YAMLEvent {
        var raw = yaml_event_t()
        guard yaml_parser_parse(parser, &raw) == 1 else { throw problem() }
        defer { yaml_event_delete(&raw) }
        let mark = mark(raw.start_mark)
        switch raw.type {
        case YAML_STREAM_START_EVENT:
            return YAMLEvent(kind: .streamStart, mark: mark)
        case YAML_DOCUMENT_START_EVENT:
            let directives = raw.data.document_start.tag_directives
            return YAMLEvent(
                kind: .documentStart(tagDirectives: directives.start != directives.end), mark: mark)
        case YAML_DOCUMENT_END_EVENT:
            return YAMLEvent(kind: .documentEnd, mark: mark)
        case YAML_ALIAS_EVENT:
            return YAMLEvent(kind: .alias, mark: mark)
        case YAML_SCALAR_EVENT:
            return try scalar(raw.data.scalar, at: mark)
        case YAML_SEQUENCE_START_EVENT:
            let start = raw.data.sequence_start
            return YAMLEvent(
                kind: .sequenceStart, mark: mark,
                hasAnchor: start.anchor != nil, hasTag: start.tag != nil)
        case YAML_SEQUENCE_END_EVENT:
            return YAMLEvent(kind: .sequenceEnd, mark: mark)
        case YAML_MAPPING_START_EVENT:
            let start = raw.data.mapping_start
            return YAMLEvent(
                kind: .mappingStart, mark: mark,
                hasAnchor: start.anchor != nil, hasTag: start.tag != nil)
        case YAML_MAPPING_END_EVENT:
            return YAMLEvent(kind: .mappingEnd, mark: mark)
        default:
            return YAMLEvent(kind: .streamEnd, mark: mark)
        }
    }

    private func scalar(
        _ scalar: yaml_event_s.__Unnamed_union_data.__Unnamed_struct_scalar, at mark: SourcePosition
    ) throws(YAMLError) -> YAMLEvent {
        let bytes = UnsafeBufferPointer(start: scalar.value, count: scalar.length)
        guard var text = String(validating: bytes, as: UTF8.self) else {
            throw YAMLError(at: mark, "text that is not valid UTF-8")
        }
        if hasMaskedAddresses { text = UnquotedAddress.restored(text) }
        let isPlain = scalar.style == YAML_PLAIN_SCALAR_STYLE
        if isPlain, let space = MisplacedSpace.last(in: text.unicodeScalars) {
            let column = mark.column + space.column - 1
            throw YAMLError(
                at: SourcePosition(file: file, line: mark.line, column: column), space.reason)
        }
        return YAMLEvent(
            kind: .scalar(text, isPlain ? .plain : .quoted),
            mark: mark, hasAnchor: scalar.anchor != nil, hasTag: scalar.tag != nil)
    }

    private func mark(_ raw: yaml_mark_t) -> SourcePosition {
        SourcePosition(file: file, line: raw.line + 1, column: raw.column + 1)
    }

    private func problem() -> YAMLError {
        let state = parser.pointee
        let reason = state.problem.map { String(cString: $0) } ?? "not valid YAML"
        switch state.error {
        case YAML_READER_ERROR:
            return YAMLError(at: markOfByte(state.problem_offset), reason)
        case YAML_MEMORY_ERROR:
            return YAMLError(
                at: SourcePosition(file: file, line: 1, column: 1), "no memory to read it")
        default:
            return syntaxProblem(reason, state)
        }
    }

    private func syntaxProblem(_ reason: String, _ state: yaml_parser_t) -> YAMLError {
        let mark = mark(state.problem_mark)
        let text = String(decoding: input, as: UTF8.self).unicodeScalars
        if let space = MisplacedSpace.last(in: text, lineMax: mark.line) {
            let place = SourcePosition(file: file, line: space.line, column: space.column)
            return YAMLError(at: place, space.reason)
        }
        if reason.hasSuffix("cannot start any token"),
            let character = text.dropFirst(state.problem_mark.index).first
        {
            return YAMLError(
                at: mark,
                character == "\t"
                    ? "a tab, where YAML allows only spaces"
                    : "\(quoted(String(character))) cannot begin a value; put the text in quotation marks"
            )
        }
        guard let context = state.context else { return YAMLError(at: mark, reason) }
        let begin = "\(String(cString: context)) from line \(state.context_mark.line + 1)"
        return YAMLError(at: mark, "\(reason), \(begin)")
    }

    /// Converts a byte offset to a position. For invalid characters, libyaml reports only the
    /// offset.
    private func markOfByte(_ offset: Int) -> SourcePosition {
        var line = 1
        var column = 1
        for byte in input.prefix(offset) {
            if byte == UInt8(ascii: "\n") {
                line += 1
                column = 1
            } else if byte & 0xC0 != 0x80 {
                column += 1
            }
        }
        return SourcePosition(file: file, line: line, column: column)
    }
}

/// An event of libyaml's parser.
struct YAMLEvent {
    enum Kind: Equatable {
        case streamStart
        case streamEnd
        case documentStart(tagDirectives: Bool)
        case documentEnd
        case alias
        case scalar(String, YAMLNode.ScalarStyle)
        case sequenceStart
        case sequenceEnd
        case mappingStart
        case mappingEnd
    }

    let kind: Kind
    let mark: SourcePosition
    var hasAnchor = false
    var hasTag = false
}
