internal import Core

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
    /// The current policy.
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
            writer.digestText(decision.rule ?? "")
            writer.digestText(decision.reason)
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
        let milliseconds = try reader.fixed(Int64.self)
        let change = try reader.fixed(Int32.self)
        guard DigestText.times.contains(milliseconds) else { throw .badValue }
        let rule = try reader.digestText()
        return Decision(
            milliseconds: milliseconds, change: Int(change), rule: rule.isEmpty ? nil : rule,
            reason: try reader.digestText())
    }
}

/// The current scaling policy of the scaler, for the status reports of other nodes.
public struct PolicyDigest: Equatable, Sendable {
    /// The name of the policy that the policy file selects.
    public var name: String
    public var file: String
    /// When the policy was loaded, in milliseconds since 1970 by the scaler's clock.
    public var milliseconds: Int64
    /// Why a newer version of the file was refused; `nil` if none was.
    public var refusal: String?
    /// The scaler that has the file; nil if the digest does not name it.
    public var node: String?

    public init(name: String, file: String, milliseconds: Int64, refusal: String? = nil) {
        self.name = name
        self.file = file
        self.milliseconds = milliseconds
        self.refusal = refusal
    }

    func encode(to writer: inout WireWriter) {
        writer.digestText(name)
        writer.digestText(file)
        writer.fixed(milliseconds)
        writer.digestText(refusal ?? "")
    }

    @_lifetime(reader: copy reader)
    init(from reader: inout WireReader) throws(WireError) {
        name = try reader.digestText()
        file = try reader.digestText()
        milliseconds = try reader.fixed()
        guard DigestText.times.contains(milliseconds) else { throw .badValue }
        let refusal = try reader.digestText()
        self.refusal = refusal.isEmpty ? nil : refusal
    }
}
