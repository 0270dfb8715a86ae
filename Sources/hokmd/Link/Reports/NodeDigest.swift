internal import Core

/// A short status of a node that every other node stores, so that operators can ask any node about
/// the whole cluster. Servers forward it with their load reports, once a second.
public struct NodeDigest: Equatable, Sendable {
    /// The number of connections to the player port.
    public var connections: Int
    /// The CPU use in thousandths of what the node may use, like the metric `cpu` of a policy.
    /// `nil` before the first measurement.
    public var cpuPermille: Int?
    public var memoryBytes: Int
    /// The status of the active scaler; `nil` on all other nodes.
    public var scaler: ScalerDigest?
    /// The current problems of the node.
    public var alarms: [AlarmDigest]

    static let alarmsMax = 16

    public init(
        connections: Int, cpuPermille: Int? = nil, memoryBytes: Int, scaler: ScalerDigest? = nil,
        alarms: [AlarmDigest] = []
    ) {
        self.connections = connections
        self.cpuPermille = cpuPermille
        self.memoryBytes = memoryBytes
        self.scaler = scaler
        self.alarms = Array(alarms.prefix(Self.alarmsMax))
    }

    func encode(to writer: inout WireWriter) {
        writer.count(connections)
        writer.count(cpuPermille.map { $0 + 1 } ?? 0)
        writer.count(memoryBytes)
        writer.byte(scaler == nil ? 0 : 1)
        scaler?.encode(to: &writer)
        writer.count(alarms.count)
        for alarm in alarms { alarm.encode(to: &writer) }
    }

    @_lifetime(reader: copy reader)
    init(from reader: inout WireReader) throws(WireError) {
        connections = try reader.count(max: 1 << 31)
        let cpu = try reader.count(max: 1_001)
        cpuPermille = cpu == 0 ? nil : cpu - 1
        memoryBytes = try reader.count(max: 1 << 50)
        scaler = try reader.count(max: 1) == 0 ? nil : ScalerDigest(from: &reader)
        alarms = []
        for _ in 0..<(try reader.count(max: Self.alarmsMax)) {
            alarms.append(try AlarmDigest(from: &reader))
        }
    }
}

/// A problem on a node that an operator should look at.
public struct AlarmDigest: Equatable, Sendable {
    /// An identifier in lower case, such as `audit_not_writable`.
    public var name: String
    public var isCritical: Bool
    public var text: String
    /// How long the problem has existed. `nil` if the node runs version 0.1.0, which does not send
    /// it.
    public var ageSeconds: Int?

    public init(name: String, isCritical: Bool, text: String, ageSeconds: Int? = nil) {
        self.name = name
        self.isCritical = isCritical
        self.text = text
        self.ageSeconds = ageSeconds
    }

    func encode(to writer: inout WireWriter) {
        writer.text(DigestText.cut(name))
        writer.byte(isCritical ? 1 : 0)
        writer.text(DigestText.cut(text))
    }

    @_lifetime(reader: copy reader)
    init(from reader: inout WireReader) throws(WireError) {
        name = try reader.text(maxBytes: DigestText.bytesMax)
        isCritical = try reader.count(max: 1) == 1
        text = try reader.text(maxBytes: DigestText.bytesMax)
    }
}

/// The latest decisions of the active scaler, with their reasons.
public struct ScalerDigest: Equatable, Sendable {
    public struct Decision: Equatable, Sendable {
        /// The time in milliseconds since 1970, by that node's clock.
        public var milliseconds: Int64
        /// The number of servers that the scaler added, or removed if negative.
        public var change: Int
        public var rule: String?
        public var reason: String

        public init(milliseconds: Int64, change: Int, rule: String?, reason: String) {
            self.milliseconds = milliseconds
            self.change = change
            self.rule = rule
            self.reason = reason
        }
    }

    public var instances: Int
    /// The latest decision, which mostly is to change nothing, and the latest one that changed
    /// something.
    public var decision: Decision?
    public var action: Decision?
    /// The current policy. `nil` if the node runs version 0.1.0, which does not send it.
    public var policy: PolicyDigest?

    public init(
        instances: Int, decision: Decision?, action: Decision?, policy: PolicyDigest? = nil
    ) {
        self.policy = policy
        self.instances = instances
        self.decision = decision
        self.action = action
    }

    func encode(to writer: inout WireWriter) {
        writer.count(instances)
        for decision in [decision, action] {
            writer.byte(decision == nil ? 0 : 1)
            guard let decision else { continue }
            writer.fixed(decision.milliseconds)
            writer.fixed(Int32(clamping: decision.change))
            writer.text(DigestText.cut(decision.rule ?? ""))
            writer.text(DigestText.cut(decision.reason))
        }
    }

    @_lifetime(reader: copy reader)
    init(from reader: inout WireReader) throws(WireError) {
        instances = try reader.count(max: 1 << 20)
        decision = try Self.decision(from: &reader)
        action = try Self.decision(from: &reader)
    }

    @_lifetime(reader: copy reader)
    private static func decision(from reader: inout WireReader) throws(WireError) -> Decision? {
        guard try reader.count(max: 1) == 1 else { return nil }
        let (milliseconds, change) = (try reader.fixed(Int64.self), try reader.fixed(Int32.self))
        guard DigestText.times.contains(milliseconds) else { throw .badValue }
        let rule = try reader.text(maxBytes: DigestText.bytesMax)
        return Decision(
            milliseconds: milliseconds, change: Int(change), rule: rule.isEmpty ? nil : rule,
            reason: try reader.text(maxBytes: DigestText.bytesMax))
    }
}

/// Shortens the texts for operators. Their length is limited because they are sent to all nodes
/// every second.
enum DigestText {
    static let bytesMax = 400
    /// The valid times, in milliseconds since 1970. They fit into 64 bits as nanoseconds too.
    static let times: ClosedRange<Int64> = 0...9_000_000_000_000

    static func cut(_ text: String) -> String {
        guard text.utf8.count > bytesMax else { return text }
        var end = text.utf8.index(text.startIndex, offsetBy: bytesMax - 3)
        while end.samePosition(in: text.unicodeScalars) == nil {
            end = text.utf8.index(before: end)
        }
        return text[..<end] + "…"
    }
}
