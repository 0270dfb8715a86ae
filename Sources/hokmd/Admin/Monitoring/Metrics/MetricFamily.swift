package import Link

/// One metric with its name, type and current values.
package struct MetricFamily: Equatable, Sendable {
    package enum Kind: String, Equatable, Sendable {
        case counter, gauge, histogram
    }

    package struct Label: Hashable, Sendable {
        package var name: String
        package var value: String

        package init(_ name: String, _ value: String) {
            self.name = name
            self.value = value
        }
    }

    /// One line of the text format.
    package struct Sample: Equatable, Sendable {
        /// The suffix after the family's name: `_bucket`, `_sum`, `_count`, or nothing.
        package var suffix: String
        package var labels: [Label]
        package var value: Double

        package init(_ value: Double, labels: [Label] = [], suffix: String = "") {
            self.value = value
            self.labels = labels
            self.suffix = suffix
        }
    }

    /// `hokmd_<noun>_<unit>`. The name of a counter ends in `_total`.
    package var name: String
    package var kind: Kind
    /// One sentence for people.
    package var help: String
    package var samples: [Sample]

    package init(_ name: String, _ kind: Kind, _ help: String, samples: [Sample]) {
        self.name = name
        self.kind = kind
        self.help = help
        self.samples = samples
    }

    /// A family with a single value.
    package init(_ name: String, _ kind: Kind, _ help: String, _ value: Double) {
        self.init(name, kind, help, samples: [Sample(value)])
    }

    /// A family with one label and one sample per label value.
    package init(
        _ name: String, _ kind: Kind, _ help: String, by label: String,
        _ values: [(String, Double)]
    ) {
        self.init(
            name, kind, help,
            samples: values.map { Sample($0.1, labels: [Label(label, $0.0)]) })
    }
}

extension Counts {
    /// The metrics of all counters of this part of a node.
    package func families(of part: CounterRow.Part) -> [MetricFamily] {
        var families: [String: MetricFamily] = [:]
        for counter in Counter.allCases where counter.row.part == part {
            let row = counter.row
            let labels = row.label.map { [MetricFamily.Label($0.name, $0.value)] } ?? []
            families[row.metric, default: MetricFamily(row.metric, .counter, row.help, samples: [])]
                .samples.append(MetricFamily.Sample(Double(self[counter]), labels: labels))
        }
        return Array(families.values)
    }
}
