/// An event that only tables of level 2 have. All viewers may see it.
public enum CompanyEvent: Hashable, Sendable {
    case seated(Seat, name: String, picture: UInt8)
    /// - Parameter isConnectionChange: whether `online` has changed.
    case presence(Seat, online: Bool, Guest.Absence, isConnectionChange: Bool)
    case host(Seat?)
    /// - Parameter plain: the same change for clients of level 1.
    case moved(SeatOrder, plain: [Event])
    case options(TableOptions)
    case ready([Seat])
    case rematch(Int)
    case paused(Bool, limitMilliseconds: Int?)

    /// What clients of level 1 get instead.
    public var plainEvents: [Event] {
        switch self {
        case .seated(let seat, let name, _): [.seated(seat, name: name, isBot: false)]
        case .presence(let seat, let online, _, true): [.presence(seat, online: online)]
        case .moved(_, let plain): plain
        case .presence, .host, .options, .ready, .rematch, .paused: []
        }
    }
}
