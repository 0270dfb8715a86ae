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
        /// How long a value must be worse. A single slow moment stays in the figures for 20 s.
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
    package var versionMark: Mark?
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
