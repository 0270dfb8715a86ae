internal import JSON
internal import Platform
internal import Policy
internal import Provisioners
internal import YAML

/// The settings of the provisioners that this scaler has followed, in its state directory. It blocks on the disk.
///
/// A restarted scaler needs them to end the machines of a replaced provisioner. The cluster's list of changes is not
/// enough: it is bounded, and begins only when no node of release 0.6.0 is left.
struct UsedProvisioners {
    let store: ScalerStore

    private static let file = "provisioners.json"
    private static let countMax = 32
    private static let bytesMax = 4 << 20

    /// The latest comes first.
    var plans: [ProvisionerPlan] { texts.compactMap(Self.plan) }

    func add(_ policy: ScalingPolicy) throws(SystemError) {
        let text = PolicySetting.file(of: policy.settings.filter(\.isOfProvisioner))
        let former = texts
        guard let scope = Self.plan(text)?.scope, former.first != text else { return }
        let kept = [text] + former.filter { Self.plan($0)?.scope != scope }
        let list = JSONValue.array(kept.prefix(Self.countMax).map(JSONValue.string))
        let json: JSONValue = ["format": 1, "provisioners": list]
        try store.replace(Self.file, with: json.bytes)
    }

    /// Each is the part of a policy file.
    private var texts: [String] {
        let bytes = try? File.read("\(store.folder)/\(Self.file)", bytesMax: Self.bytesMax)
        let json = bytes.flatMap { try? JSONValue.parse($0) }
        return json?["provisioners"]?.array?.compactMap(\.string) ?? []
    }

    private static func plan(_ text: String) -> ProvisionerPlan? {
        let bytes = Array(text.utf8)
        guard let root = try? YAMLNode.parse(bytes.span, file: file) else { return nil }
        return try? ProvisionerPlan(ProvisionerChoice(in: root))
    }
}
