import JSON

@testable import hokmd

extension Settings {
    /// The text of `config/hokmd.schema.json`, with a line for each option.
    static var schema: String {
        let properties = table.filter(\.inFile).map { #"    "\#($0.name)": \#($0.schema)"# }
        return """
            {
              "$schema": "https://json-schema.org/draft/2020-12/schema",
              "title": "hokmd configuration",
              "description": "The usual spelling of each option. `hokmd check` also checks values and their combinations.",
              "type": ["object", "null"],
              "additionalProperties": false,
              "properties": {
            \(properties.joined(separator: ",\n"))
              }
            }

            """
    }
}

extension Setting {
    fileprivate var schema: JSONValue {
        var schema = valueSchema
        if arity == .list {
            schema = ["type": ["array", "string"], "items": schema]
        }
        schema["description"] = .string(help)
        schema["default"] = defaultText.map { text in
            (try? JSONValue.parse(Array(text.utf8))) ?? .string(text)
        }
        return schema
    }

    private var valueSchema: JSONValue {
        let time = #"(0|(\d+(\.\d+)?(us|ms|s|m|h|d))+)"#
        func text(_ pattern: String, orNumber: Bool = false) -> JSONValue {
            ["type": orNumber ? ["string", "integer"] : "string", "pattern": .string(pattern)]
        }
        switch placeholder {
        case Bool.placeholder: return ["type": "boolean"]
        case Int.placeholder:
            let bounds = help.firstMatch(of: /From (\d+) to (\d+)\.$/)
            var schema: JSONValue = ["type": "integer"]
            schema["minimum"] = bounds.flatMap { Int64($0.1) }.map(JSONValue.int)
            schema["maximum"] = bounds.flatMap { Int64($0.2) }.map(JSONValue.int)
            return schema
        case PortNumber.placeholder: return ["type": "integer", "minimum": 1, "maximum": 65_535]
        case QuotaSetting.placeholder:
            return [
                "anyOf": [["type": "integer", "minimum": 1], ["enum": ["auto", "off", false]]]
            ]
        case CapacitySetting.placeholder:
            return [
                "anyOf": [
                    ["type": "integer", "minimum": 1, "maximum": 1_000_000], ["const": "auto"],
                ]
            ]
        case Duration.placeholder: return ["anyOf": [text("^\(time)$"), ["const": 0]]]
        case DurationRange.placeholder:
            return ["anyOf": [text(#"^\#(time)(\.\.\#(time))?$"#), ["const": 0]]]
        case HostPort.placeholder: return text(#":\d{1,5}$"#)
        case ByteSize.placeholder: return text(#"^[\d.]+ ?([kKMGT]i?)?B$"#)
        case URLSetting.placeholder: return text("^https?://")
        case Origin.placeholder: return text(#"^(https?://[^/]+/?|\*)$"#)
        case BasePathSetting.placeholder: return text("^/[A-Za-z0-9._/-]*$")
        case NodeName.placeholder, ClusterName.placeholder, ZoneName.placeholder,
            RegionName.placeholder:
            return text("^[A-Za-z0-9._-]+$", orNumber: true)
        case _ where placeholder.contains("|"):
            // A reader of YAML 1.1 takes `off` for false.
            let words = placeholder.split(separator: "|").map { JSONValue.string(String($0)) }
            return ["enum": .array(words + (words.contains("off") ? [false] : []))]
        default: return ["type": ["string", "integer"], "minLength": 1]
        }
    }
}
