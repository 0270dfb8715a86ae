public import Core

extension NodeReport {
    /// A server's load report, which determines where new rooms are placed. Each server sends it once a
    /// second.
    public struct Load: Equatable, Sendable {
        /// The number of players who have a seat on the server.
        public var players: Int
        /// The maximum number of seats.
        public var capacity: Int
        /// The server's share of new players, relative to other servers. A canary server has a small
        /// weight.
        public var weight: UInt32
        /// The weight of a server without a configured one.
        public static let usualWeight: UInt32 = 100
        /// The number of rooms that the server runs, of those without a copy on another server, and of
        /// those that are paused.
        public var rooms: Int
        public var unreplicatedRooms: Int
        public var pausedRooms: Int
        /// The number of players who wait for a seat; 0 on servers that do not run the lobby.
        public var queue: Int
        /// The status of this server and of the nodes without rooms that reported to it.
        public var statuses: [NodeID: Status]
        /// Nil if the server was never given a role, which is the same as `active`.
        public var role: ServerRole?
        /// The best open tables of the cluster; empty on servers that do not run the lobby.
        public var tables: [OpenTable] = []
        /// Whether the server opens no rooms because its event loop is too slow.
        public var isOverloaded = false

        /// No release reads this byte as a role.
        private static let noRole = UInt8.max
        /// The limit of statuses: more than the balancers and scalers that report to one server.
        static let statusesMax = 256

        public init(
            players: Int, capacity: Int, weight: UInt32 = usualWeight, rooms: Int = 0,
            unreplicatedRooms: Int = 0, pausedRooms: Int = 0, queue: Int = 0,
            statuses: [NodeID: Status] = [:]
        ) {
            self.statuses = statuses
            self.rooms = rooms
            self.unreplicatedRooms = unreplicatedRooms
            self.pausedRooms = pausedRooms
            self.queue = queue
            self.players = players
            self.capacity = capacity
            self.weight = weight
        }

        public var isFull: Bool { players >= capacity || isOverloaded }

        /// The used part of the server's share, for comparison with other servers.
        public var fill: Double {
            // A server with weight 0 is used only if there is no other.
            guard weight > 0 else { return .infinity }
            return Double(max(players, 0)) / (Double(max(capacity, 1)) * Double(weight))
        }

        public func encode() -> [UInt8] {
            var writer = WireWriter(reserving: 16)
            writer.count(max(0, players))
            writer.count(capacity)
            writer.varint(UInt64(weight))
            writer.count(rooms)
            writer.count(unreplicatedRooms)
            writer.count(queue)
            let sorted = statuses.sorted { $0.key < $1.key }.prefix(Self.statusesMax)
            writer.count(sorted.count)
            for (node, status) in sorted {
                writer.fixed(node.rawValue)
                status.encode(to: &writer)
            }
            writer.count(pausedRooms)
            for (_, status) in sorted { status.encodeSupplement(to: &writer) }
            let hasTail = !tables.isEmpty || isOverloaded
            if role != nil || hasTail { writer.byte(role?.code ?? Self.noRole) }
            if hasTail { writer.count(tables.count) }
            for table in tables { table.encode(into: &writer) }
            if isOverloaded { writer.byte(1) }
            return writer.bytes
        }

        /// Reads what `encode` wrote. Fields that a newer node added are skipped.
        public init(decoding bytes: RawSpan) throws(WireError) {
            var reader = WireReader(bytes)
            let players = try reader.count(max: 1 << 31)
            let capacity = try reader.count(max: 1 << 31)
            guard let weight = UInt32(exactly: try reader.varint()) else { throw .badValue }
            self.init(
                players: players, capacity: capacity, weight: weight,
                rooms: try reader.count(max: 1 << 31),
                unreplicatedRooms: try reader.count(max: 1 << 31),
                queue: try reader.count(max: 1 << 31))
            var nodes: [NodeID] = []
            for _ in 0..<(try reader.count(max: Self.statusesMax)) {
                let node = NodeID(rawValue: try reader.fixed())
                statuses[node] = try Status(from: &reader)
                nodes.append(node)
            }
            pausedRooms = try reader.count(max: 1 << 31)
            for node in nodes { try statuses[node]?.readSupplement(from: &reader) }
            if reader.remaining > 0 { role = ServerRole(code: try reader.byte()) }
            guard reader.remaining > 0 else { return }
            for _ in 0..<(try reader.count(max: OpenTable.listedMax)) {
                tables.append(try OpenTable(from: &reader))
            }
            if reader.remaining > 0 { isOverloaded = try reader.byte() == 1 }
        }
    }
}
