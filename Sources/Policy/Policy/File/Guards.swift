package import Core
internal import YAML

/// The protections against scaling on bad data or in a bad situation.
package struct Guards: Equatable, Sendable {
    package var collapse: Collapse?
    package var flap: Flap?
    package var missing: Missing
    package var failed: Failed
    package var release: Release?

    /// Detects that many players left at once. This usually means a failure of the game, after
    /// which the players return.
    package struct Collapse: Equatable, Sendable {
        /// The lost fraction, 0…1, of the highest number within the time before.
        package var drop: Double
        package var within: Duration
        package var freezeScaleIn: Duration
    }

    /// Detects too many changes between scale-out and scale-in.
    package struct Flap: Equatable, Sendable {
        package var budget: Int
        package var per: Duration
        package var reaction: Reaction

        package enum Reaction: String, CaseIterable, Sendable {
            /// Double the band, the hold and the cooldown.
            case widen
            /// Remove no instance.
            case freeze
        }
    }

    package struct Missing: Equatable, Sendable {
        package var staleAfter: Duration
        /// The fraction of the servers, 0…1, that must report.
        package var quorum: Double
    }

    package struct Failed: Equatable, Sendable {
        package var readyWithin: Duration
        package var backoff: Backoff
    }

    /// Rolls back a new version that is worse than the previous one.
    package struct Release: Equatable, Sendable {
        /// How long a new version is watched after its first server is ready.
        package var watch: Duration
        /// The largest fraction of failed requests, 0…1.
        package var errorsMax: Double
    }
}

extension Guards {
    /// Reads the `guards` section.
    ///
    /// - Parameter readyWithin: the default of that key.
    init(_ node: YAMLNode?, readyWithin: Duration) throws(YAMLError) {
        _ = try node?.mapping(allowedKeys: [
            "collapse", "flap", "missingMetrics", "failedAction", "badRelease",
        ])
        collapse = try node?["collapse"].map(Self.readCollapse)
        flap = try node?["flap"].map(Self.readFlap)
        missing = try Self.readMissing(node?["missingMetrics"])
        failed = try Self.readFailed(node?["failedAction"], readyWithin)
        release = try node?["badRelease"].map(Self.readRelease)
    }

    private static func readRelease(_ node: YAMLNode) throws(YAMLError) -> Release {
        _ = try node.mapping(allowedKeys: ["watch", "errors", "then"])
        if let then = node["then"], try then.string() != "rollback" {
            throw then.expected("rollback, the only reaction to a bad release,")
        }
        return Release(
            watch: try node["watch"]?.span(min: .seconds(1)) ?? .seconds(600),
            errorsMax: try node["errors"]?.share(in: 0.01...1) ?? 0.05)
    }

    private static func readCollapse(_ node: YAMLNode) throws(YAMLError) -> Collapse {
        _ = try node.mapping(allowedKeys: ["drop", "within", "freezeScaleIn"])
        let collapse = Collapse(
            drop: try node.required("drop").share(in: 0.01...1),
            within: try node.required("within").span(min: .seconds(1)),
            freezeScaleIn: try node.required("freezeScaleIn").span())
        guard collapse.within <= .seconds(86_400) else {
            throw YAMLError(at: node.mark, "within must be at most one day")
        }
        return collapse
    }

    private static func readFlap(_ node: YAMLNode) throws(YAMLError) -> Flap {
        _ = try node.mapping(allowedKeys: ["budget", "per", "then"])
        return Flap(
            budget: try node.required("budget").int(in: 1...1000),
            per: try node.required("per").span(min: .seconds(1)),
            reaction: try node["then"]?.choice() ?? .widen)
    }

    private static func readMissing(_ node: YAMLNode?) throws(YAMLError) -> Missing {
        _ = try node?.mapping(allowedKeys: ["staleAfter", "quorum", "then"])
        if let then = node?["then"], try then.string() != "holdIn" {
            throw then.expected("holdIn, the only reaction to missing metrics,")
        }
        return Missing(
            staleAfter: try node?["staleAfter"]?.span(min: .seconds(1)) ?? .seconds(30),
            quorum: try node?["quorum"]?.share(in: 0.01...1) ?? 0.6)
    }

    private static func readFailed(_ node: YAMLNode?, _ readyWithin: Duration) throws(YAMLError)
        -> Failed
    {
        _ = try node?.mapping(allowedKeys: ["readyWithin", "then", "backoff"])
        if let then = node?["then"], try then.string() != "rollback" {
            throw then.expected("rollback, the only reaction to a failed launch,")
        }
        var failed = Failed(
            readyWithin: try node?["readyWithin"]?.span(min: .seconds(1)) ?? readyWithin,
            backoff: Backoff(from: .seconds(60), upTo: .seconds(900)))
        if let backoff = node?["backoff"] {
            let ends = try backoff.string().split(separator: ".", omittingEmptySubsequences: false)
            guard ends.count == 3, ends[1].isEmpty,
                let first = Duration(text: ends[0]), let last = Duration(text: ends[2]),
                first > .zero, first <= last, last <= PolicyLimits.durationMax
            else { throw backoff.expected("two times with .. between, such as 1m..15m,") }
            failed.backoff = Backoff(from: first, upTo: last)
        }
        return failed
    }
}
