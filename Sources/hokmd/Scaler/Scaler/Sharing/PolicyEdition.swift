internal import Core
internal import JSON
internal import Link
internal import Policy

/// The content of one scaler's policy file that decides for the cluster, without its provisioner.
struct PolicyEdition: Equatable, Sendable {
    let stamp: PolicyStamp
    /// The node and the path of the edited file.
    let node, file: String
    /// A `ScalingPolicy.sharedText`.
    let text: String

    init(_ text: String, node: String, file: String, time: Int64) {
        self.text = text
        self.node = node
        self.file = file
        stamp = PolicyStamp(time: time, digest: Self.digest(of: text))
    }

    static func digest(of text: String) -> UInt64 { ShortHash.number(of: Array(text.utf8)) }

    var json: JSONValue {
        [
            "node": .string(node), "file": .string(file), "edited": .int(stamp.time),
            "text": .string(text),
        ]
    }

    init?(json: JSONValue?) {
        guard let text = json?["text"]?.string, let node = json?["node"]?.string,
            let file = json?["file"]?.string, let time = Moment(json: json?["edited"])
        else { return nil }
        self.init(text, node: node, file: file, time: time.milliseconds)
    }
}
