/// Writes metric families in Prometheus' text format, version 0.0.4.
///
/// <https://prometheus.io/docs/instrumenting/exposition_formats/>
package enum Exposition {
    /// Writes the families, sorted by name. Families with the same name and kind are merged. If two
    /// series are equal, only the first is written.
    package static func text(of families: [MetricFamily]) -> [UInt8] {
        var merged: [String: MetricFamily] = [:]
        for family in families {
            if merged[family.name] == nil {
                merged[family.name] = family
            } else if merged[family.name]?.kind == family.kind {
                merged[family.name]?.samples += family.samples
            }
        }
        var text: [UInt8] = []
        text.reserveCapacity(16 << 10)
        for family in merged.values.sorted(by: { $0.name < $1.name }) where !family.samples.isEmpty
        {
            append(family, to: &text)
        }
        return text
    }

    /// Joins results of `text`, so that the samples of each family stand together under one heading.
    package static func joined(_ texts: [[UInt8]]) -> [UInt8] {
        var families: [ArraySlice<UInt8>: [UInt8]] = [:]
        for text in texts {
            var name: ArraySlice<UInt8> = []
            var isNew = false
            for line in text.split(separator: 0x0A) {
                if line.starts(with: "# HELP ".utf8) {
                    name = line.dropFirst(7).prefix { $0 != 0x20 }
                    isNew = families[name] == nil
                }
                if isNew || line.first != UInt8(ascii: "#") {
                    families[name, default: []] += line + [0x0A]
                }
            }
        }
        return families.sorted { $0.key.lexicographicallyPrecedes($1.key) }.flatMap(\.value)
    }

    private static func append(_ family: MetricFamily, to text: inout [UInt8]) {
        text += "# HELP \(family.name) \(escaped(family.help, quotes: false))\n".utf8
        text += "# TYPE \(family.name) \(family.kind.rawValue)\n".utf8
        var written: Set<Series> = []
        for sample in family.samples {
            let series = Series(suffix: sample.suffix, labels: sample.labels)
            guard written.insert(series).inserted else { continue }
            text += "\(family.name)\(sample.suffix)".utf8
            let labels = sample.labels.map { "\($0.name)=\"\(escaped($0.value, quotes: true))\"" }
            if !labels.isEmpty { text += "{\(labels.joined(separator: ","))}".utf8 }
            text += " \(number(sample.value))\n".utf8
        }
    }

    private struct Series: Hashable {
        var suffix: String
        var labels: [MetricFamily.Label]
    }

    private static func escaped(_ text: String, quotes: Bool) -> String {
        var result = ""
        for scalar in text.unicodeScalars {
            switch scalar {
            case "\\": result += "\\\\"
            case "\n": result += "\\n"
            case "\"" where quotes: result += "\\\""
            default: result.unicodeScalars.append(scalar)
            }
        }
        return result
    }

    /// A number in the syntax that Go parses. Whole numbers have no fraction, so that they stay
    /// exact.
    static func number(_ value: Double) -> String {
        if value.isNaN { return "NaN" }
        if value.isInfinite { return value < 0 ? "-Inf" : "+Inf" }
        if let whole = Int64(exactly: value) { return String(whole) }
        return value.description
    }
}
