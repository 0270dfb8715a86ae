internal import Glibc
package import Testing

/// The make target for which the tests run. Each tier also runs the tests of those before it.
///
/// The Makefile names it in the environment variable `TEST_TIER`. `Package.swift` reads that too, and
/// leaves out the test targets of later tiers.
package enum Tier: String, CaseIterable, Sendable {
    /// `make test` and a plain `swift test`: quick tests that need nothing beyond a build.
    case test
    /// `make check`: slow tests, and those that need root or other programs.
    case check
    /// `make check-release`: all rounds of the random tests.
    case checkRelease = "check-release"

    package static let current: Tier = {
        guard let name = getenv("TEST_TIER").map({ String(cString: $0) }) else { return .test }
        guard let tier = Tier(rawValue: name) else { preconditionFailure("no tier is \(name)") }
        return tier
    }()

    /// Whether this run includes the tests of the tier.
    package var isIncluded: Bool {
        Self.allCases.drop { $0 != self }.contains(Self.current)
    }
}

extension Trait where Self == ConditionTrait {
    /// Leaves a test or a suite to a later tier. `Tests/step` accepts this reason for a skip.
    package static func tier(_ tier: Tier) -> Self {
        .enabled(if: tier.isIncluded, "runs in make \(tier.rawValue)")
    }
}
