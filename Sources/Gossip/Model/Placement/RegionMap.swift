/// The regions of a view's servers, and the room codes that belong to each
/// (docs/decisions/rooms.md#regions).
///
/// The first character of a code is its *prefix*. A region's prefix depends only on its name, so
/// its rooms stay when servers or other regions come and go. Regions with the same prefix divide
/// its codes by rendezvous hashing.
struct RegionMap: Sendable {
    /// The location of one server, with numbers instead of names.
    private struct Site {
        let region: Int
        let zone: Int
        let copies: NodeLocation.Copies
        let isSpot: Bool
    }

    /// The bits of a room code after its prefix.
    static let suffixBits: UInt32 = 25
    /// Every result of `rank`.
    static let ranks = 0..<8

    /// In the order of the servers.
    private let sites: [Site]
    private let regions: [(number: Int, prefix: UInt32, salt: UInt64)]

    /// Returns nil if no server follows the rules for regions or for spot instances.
    init?(_ servers: [View.Server]) {
        guard servers.contains(where: { $0.isRegional || $0.isSpot }) else { return nil }
        let locations = servers.map {
            $0.isRegional ? $0.location : NodeLocation(region: "", zone: $0.zone)
        }
        let names = Set(locations.map(\.region)).sorted()
        let zones = Set(locations.map(\.zone)).sorted()
        sites = zip(locations, servers).map {
            Site(
                region: names.firstIndex(of: $0.region) ?? 0,
                zone: zones.firstIndex(of: $0.zone) ?? 0, copies: $0.copies, isSpot: $1.isSpot)
        }
        regions = names.enumerated().filter { !$1.isEmpty }
            .map { ($0, Self.prefix(of: $1), PlacementKey(name: $1).hash) }
    }

    static func prefix(of region: String) -> UInt32 {
        UInt32(PlacementKey(name: region).hash % 32)
    }

    /// The region that the key belongs to; nil if no server's region has its prefix.
    func home(of key: PlacementKey) -> Int? {
        var best: (number: Int, hash: UInt64)?
        for region in regions where region.prefix == key.prefix {
            let hash = PlacementKey.mix(key.hash ^ region.salt)
            if hash >= (best?.hash ?? 0) { best = (region.number, hash) }
        }
        return best?.number
    }

    func region(of server: Int) -> Int { sites[server].region }

    /// How well a server suits the next copy of a room; 0 is best. Above all, owner and successor
    /// are not both spot instances. Next counts the region that the owner asks for, then a zone
    /// without a holder. One copy in another region is enough, so the second stays near the owner.
    func rank(_ server: Int, owner: Int, successor: Int?) -> Int {
        let site = sites[server]
        func sharesZone(with holder: Int) -> Bool {
            sites[holder].region == site.region && sites[holder].zone == site.zone
        }
        let shouldBeRemote = sites[owner].copies == .other && successor == nil
        let isRemote = site.region != sites[owner].region
        let hasHolder = sharesZone(with: owner) || successor.map(sharesZone) ?? false
        let areBothSpot = successor == nil && site.isSpot && sites[owner].isSpot
        return (areBothSpot ? 4 : 0) + (isRemote == shouldBeRemote ? 0 : 2) + (hasHolder ? 1 : 0)
    }
}
