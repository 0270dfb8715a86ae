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
    let mark: Mark
    var hasAnchor = false
    var hasTag = false
}
