package import Core
internal import Gossip

/// A report that an invariant did not hold.
package struct Violation: Error, Equatable, Sendable, CustomStringConvertible {
    /// The invariants of docs/architecture.md, and some of the simulation's own.
    package enum Invariant: String, Sendable {
        case oneDocument = "V1: one document per view number"
        case numberNeverFalls = "V1: a node's view number never decreases"
        case neverShrinks =
            "V2: only an operator lowers the number of voters, or of the disks that a commit needs"
        case viewsRest = "V3: no fault causes a storm of views"
        case ownIncarnation = "G1: only a node itself raises its incarnation"
        case deadStayDead = "G1: a failed node returns only by its own newer message"
        case leaveIsNoFailure = "G1: a leave never becomes a failure"
        case bounds = "G1: queues, packets and replies stay within their bounds"
        case thirdAddress = "G1: no packet goes to an unknown address"
        case amplification = "G1: no answer is larger than its request"
        case rest = "state machines handle their deadlines and frames"
        case oneHistory = "R1: a room has one acknowledged history"
        case acknowledgedStays = "R2: an acknowledged move is in every later state"
        case inputOnce = "R3: an input is applied once"
        case eventsInOrder = "R4: each seat receives all events once and in order"
        case secrets = "R5: no frame tells a seat what it may not know"
        case socketsStay = "a player's socket closes only with its gateway"
        case scaling = "S: the desired servers run, and none is ended with rooms"
        case agreement = "R6: the cluster recovers after the last fault"
        case progress = "R7: games continue while a path is broken"
        case stored = "R8: a stored room outlives its servers"
        case oneOwner = "R8: a restored room has no second owner"
        case results = "R9: a match has one result, which reaches the site"
        case fairness = "R9: no user forfeits for a fault of the cluster"
        case oneConfiguration = "C1: a cluster has one configuration for each number"
        case onlyOperators = "C2: only an operator changes the configuration"
        case checkedWhole = "C3: no other node gets an invalid version"
        case storedByQuorum = "C4: a quorum has stored the version in force"
        case servesConfigured = "C5: a node serves only with the cluster's configuration"
        case inForceOrAlarm = "C6: an edit is in force, or an alarm names it"
        case secretsStay = "C7: a node gets only the secrets that it needs"
        case stated = "an invariant that the code states"
        case injectedNothing = "a run injects at least one fault"
    }

    package let invariant: Invariant
    package let at: Instant
    package let text: String

    package var description: String {
        "\(invariant.rawValue): \(text) (at \(at.nanoseconds / 1_000_000) ms)"
    }
}
