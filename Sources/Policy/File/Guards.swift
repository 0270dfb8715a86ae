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
        package var backoffFirst: Duration
        package var backoffMax: Duration
    }

    /// Rolls back a new version that is worse than the previous one.
    package struct Release: Equatable, Sendable {
        /// How long a new version is watched after its first server is ready.
        package var watch: Duration
        /// The largest fraction of failed requests, 0…1.
        package var errorsMax: Double
    }
}
