package import YAML

/// The policy file's `rollout` section: how servers of a new version replace the running ones.
package struct RolloutPolicy: Equatable, Sendable {
    package enum Strategy: String, CaseIterable, Sendable {
        /// Replaces a few servers at a time.
        case rolling
        /// Gives the new version a share of the rooms that grows in steps.
        case canary
        /// Starts and checks a second full set of servers, which then takes all rooms.
        case blueGreen = "blue-green"
    }

    /// When the new version counts as worse than the old one.
    package struct Tolerance: Equatable, Sendable {
        /// Up to this share of failed requests, and up to this response time, no version is worse.
        package var errors = 0.01
        package var responseTime = Duration.milliseconds(100)
        /// A worse value is also more than this multiple of the old version's.
        package var factor = 2.0
        /// How long a value must be worse. A single slow moment stays in the metrics for 20 s.
        package var duration = Duration.seconds(30)
        /// How many more servers of the new version may crash than of the old one.
        package var crashes = 0
        package var reaction = Reaction.rollback
    }

    package enum Reaction: String, CaseIterable, Sendable {
        case rollback, pause
    }

    /// The version that the servers should run. A change starts a rollout.
    package var version: String?
    package var versionMark: SourcePosition?
    package var strategy = Strategy.rolling
    /// How many servers a step of a rolling release replaces.
    package var surge = 1
    /// The canary's shares of the rooms. They increase, and the last one is 1.
    package var steps = [0.05, 0.25, 0.5, 1]
    /// How long the old servers of a blue-green release stay after the comparison.
    package var keepOld = Duration.seconds(600)
    /// How long each step is compared, and how many requests the new version must handle in it.
    package var observe = Duration.seconds(60)
    package var requestsMin = 0
    package var tolerance = Tolerance()

    package static let stepsMax = 20
    /// Describes the texts that `isVersion` accepts.
    package static let versionForm =
        "a version of up to 128 letters, digits and ._+- that begins with a letter or digit"

    package init() {}

    /// Whether the text is safe as a part of a path, an image's name or a command.
    package static func isVersion(_ text: String) -> Bool {
        guard let first = text.utf8.first, !"._+-".utf8.contains(first) else { return false }
        return text.utf8.count <= 128
            && text.utf8.allSatisfy { isNameByte($0) || $0 == UInt8(ascii: "+") }
    }
}

extension RolloutPolicy {
    init(_ node: YAMLNode) throws(YAMLError) {
        _ = try node.mapping(allowedKeys: [
            "version", "strategy", "surge", "steps", "keepOld", "observe", "minRequests", "failure",
        ])
        self.init()
        if let value = node["version"] {
            let version = try value.string()
            guard Self.isVersion(version) else {
                throw value.expected(Self.versionForm)
            }
            self.version = version
            versionMark = value.mark
        }
        if let value = node["strategy"] { strategy = try value.choice() }
        if let value = node["surge"] {
            surge = try value.int(in: 1...PolicyLimits.instancesMax)
        }
        if let value = node["steps"] { steps = try Self.readSteps(value) }
        if let value = node["keepOld"] { keepOld = try value.span() }
        if let value = node["observe"] { observe = try value.span() }
        if let value = node["minRequests"] {
            requestsMin = try value.int(in: 0...1_000_000_000)
        }
        if let value = node["failure"] { tolerance = try Self.readTolerance(value) }
    }

    private static func readSteps(_ node: YAMLNode) throws(YAMLError) -> [Double] {
        var steps: [Double] = []
        for value in try node.sequence() {
            let share = try value.share(in: 0.01...1)
            guard share > (steps.last ?? 0) else {
                throw YAMLError(at: value.mark, "each step must be larger than the one before")
            }
            steps.append(share)
        }
        if let last = steps.last, last < 1 { steps.append(1) }
        guard (1...Self.stepsMax).contains(steps.count) else {
            throw YAMLError(
                at: node.mark, "a canary has 1 to \(Self.stepsMax) steps, 100% included")
        }
        return steps
    }

    private static func readTolerance(_ node: YAMLNode) throws(YAMLError) -> Tolerance {
        _ = try node.mapping(allowedKeys: [
            "errors", "responseTime", "factor", "for", "crashes", "then",
        ])
        var tolerance = Tolerance()
        if let value = node["errors"] { tolerance.errors = try value.share() }
        if let value = node["responseTime"] { tolerance.responseTime = try value.span() }
        if let value = node["factor"] { tolerance.factor = try value.double(in: 1...1_000) }
        if let value = node["for"] { tolerance.duration = try value.span(min: .seconds(1)) }
        if let value = node["crashes"] { tolerance.crashes = try value.int(in: 0...1_000) }
        if let value = node["then"] { tolerance.reaction = try value.choice() }
        return tolerance
    }
}
