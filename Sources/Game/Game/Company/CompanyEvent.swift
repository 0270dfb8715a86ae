/// An event that only tables with a `Company` have. All viewers may see it.
public enum CompanyEvent: Hashable, Sendable {
    case seated(Seat, name: String, picture: UInt8)
    case presence(Seat, online: Bool, Guest.Absence)
    case host(Seat?)
    case moved(SeatOrder)
    case options(TableOptions)
    case ready([Seat])
    case rematch(Int)
    case paused(Bool, limitMilliseconds: Int?)
}
