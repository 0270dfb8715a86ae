internal import Core

/// The stages of a node's clean stop, in the order of the product's services.
enum NodeStop: Equatable {
    case notBegun
    case closingSockets
    /// Other servers take the rooms over.
    case draining(until: Instant)
    /// The rooms that are left are stored.
    case parking(until: Instant)
    /// The node's replica waits for another disk, or for other servers that stop.
    case storing
    case done

    static let parkTimeMax = Duration.seconds(3)

    static func drainTimeMax(hasGateway: Bool) -> Duration { .seconds(hasGateway ? 1 : 60) }

    var deadline: Instant {
        switch self {
        case .draining(let until), .parking(let until): until
        case .notBegun, .closingSockets, .storing, .done: .never
        }
    }
}
