internal import Core
internal import JSON
internal import Link
internal import Policy

/// One version of the scaling policy that scalers share: the content of one scaler's policy file, without its
/// provisioner.
struct PolicyEdition: Equatable, Sendable {
    let stamp: PolicyStamp
    /// The node and the path of the edited file.
    let node, file: String
    /// A `ScalingPolicy.sharedText`.
    let text: String
    /// The time of the edition that the edited scaler had, or 0 if it had none. It is nil if the file was
    /// not edited.
    let follows: Int64?

    init(_ text: String, node: String, file: String, time: Int64, follows: Int64? = nil) {
        self.follows = follows
        self.text = text
        self.node = node
        self.file = file
        stamp = PolicyStamp(time: time, digest: Self.digest(of: text))
    }

    static func digest(of text: String) -> UInt64 { ShortHash.number(of: Array(text.utf8)) }

    var json: JSONValue {
        [
            "node": .string(node), "file": .string(file), "edited": .int(stamp.time),
            "text": .string(text), "follows": follows.map(JSONValue.int) ?? .null,
        ]
    }

    init?(json: JSONValue?) {
        guard let text = json?["text"]?.string, let node = json?["node"]?.string,
            let file = json?["file"]?.string, let time = Moment(json: json?["edited"])
        else { return nil }
        self.init(
            text, node: node, file: file, time: time.milliseconds,
            follows: Moment(json: json?["follows"])?.milliseconds)
    }

    /// The settings that an edit of a file would undo: those in which this edition differs from the file
    /// before the edit, and which the edit has left alone. A short one is named with this edition's value.
    func undone(byEditFrom base: String, to edited: String) -> [String] {
        let current = ScalingPolicy.settings(in: text)
        let before = ScalingPolicy.settings(in: base)
        let after = ScalingPolicy.settings(in: edited)
        return Set(current.keys).union(before.keys)
            .filter { current[$0] != before[$0] && after[$0] == before[$0] }
            .sorted { ($0.count, $0) < ($1.count, $1) }
            .map { key in
                guard let value = current[key] else { return "no \(key)" }
                return value.contains("\n") ? key : "\(key): \(value)"
            }
    }
}
