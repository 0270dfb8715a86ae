internal import Core
internal import PlayerProtocol

/// The fields of `SiteState` that the parts of release 0.6.0 lack.
struct TaggedSiteRecord: TaggedStruct {
    /// Nil if `TermsRecord` has them all.
    var terms: SiteTerms?
    /// Those of `SiteState.users`; empty if none has any.
    var traits: [UserTraits] = []
    var spentShares: [Duration] = []
    /// Those of the reports in `SiteState.unstored`.
    var reasons: [Complaint.Reason?] = []

    static let fields: [WireField<Self>] = [
        .init(1, \.terms, bytesMax: 1_024), .init(2, \.traits, bytesMax: 64 << 10),
        .init(3, \.spentShares, bytesMax: 32), .init(4, \.reasons, bytesMax: 1_024),
    ]
}

extension TaggedSiteRecord: RecordPart {
    static let tag: UInt8 = 0x5B

    private init(_ site: SiteState) {
        if site.terms != site.terms.untagged { terms = site.terms }
        if site.users.contains(where: { $0.traits != UserTraits() }) {
            traits = site.users.map(\.traits)
        }
        spentShares = site.shares.spent
        for case .reported(_, _, _, let details) in site.unstored.map(\.event) {
            reasons.append(details.reason)
        }
        if reasons.allSatisfy({ $0 == nil }) { reasons = [] }
    }

    static func isNeeded(by room: borrowing RoomState) -> Bool {
        room.site.map { Self($0) != Self() } ?? false
    }

    static func encode(_ room: borrowing RoomState, into writer: inout WireWriter, now: Instant) {
        room.site.map { Self($0) }?.write(to: &writer)
    }

    static func decode(from reader: inout WireReader, into room: inout RoomState) throws(WireError)
    {
        guard var site = room.site.take() else { throw .badValue }
        let stored = try Self(from: &reader)
        site.terms = stored.terms ?? site.terms
        for (index, traits) in zip(site.users.indices, stored.traits) {
            site.users[index].traits = traits
        }
        site.shares.spent = stored.spentShares
        var reasons = stored.reasons[...]
        for index in site.unstored.indices {
            guard
                case .reported(let person, let revision, let time, var details) =
                    site.unstored[index].event
            else { continue }
            details.reason = reasons.popFirst() ?? nil
            site.unstored[index].event = .reported(person, revision: revision, time: time, details)
        }
        room.site = site
    }
}
