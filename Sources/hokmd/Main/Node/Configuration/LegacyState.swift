import ClusterConfiguration
import Core
import FoundationEssentials
import Gateway
import Gossip
import Keys
import Platform
import Policy
import Text

/// What was in force on a node under a release without an agreed configuration, from its state directory.
struct LegacyState: Sendable {
    /// The node's files, with the policy that the node has last read. A later edit of that is still an edit.
    private(set) var files: LocalFiles
    /// The values that the node had from other nodes.
    private(set) var followed = LocalFiles()

    /// The node leaves these files as they are, so that the operator can go back to that release.
    static let fileNames = [
        LegacyOptions.fileName, "cluster-policy.json", clusterPolicy, ownPolicy,
    ]
    private static let clusterPolicy = "cluster-policy.yaml"
    private static let ownPolicy = "last-good-policy.yaml"

    /// Returns nil if no node has run in the folder. It blocks.
    init?(in folder: String, of settings: Settings, files own: LocalFiles) {
        let signs = [StateFile.promises.rawValue] + Self.fileNames
        guard signs.contains(where: { FileStamp("\(folder)/\($0)") != nil }) else { return nil }
        files = own
        let path = "\(folder)/\(LegacyOptions.fileName)"
        if let bytes = try? File.read(path, bytesMax: LegacyOptions.bytesMax) {
            followed = LegacyOptions(bytes: bytes)?.followed(by: settings) ?? followed
        }
        guard settings.mode.hasScaler else { return }
        if settings.policy != nil, let last = try? PolicyFile.read("\(folder)/\(Self.ownPolicy)") {
            files.values[.policy] = ClusterValues(last)
            files.unstated.remove(.policy)
        }
        if let policy = Self.followedPolicy(in: folder, own: files.values[.policy]) {
            followed.values[.policy] = policy
        }
    }

    /// The policy that the scaler had from another one, with its own provisioner. A backup has only the record.
    private static func followedPolicy(in folder: String, own: ClusterValues) -> ClusterValues? {
        struct Record: Decodable {
            struct Edition: Decodable { let text: String }
            let edition: Edition?
        }
        let bytes = try? File.read(
            "\(folder)/cluster-policy.json", bytesMax: LegacyOptions.bytesMax)
        guard let record = try? JSONDecoder().decode(Record.self, from: Data(bytes ?? [])),
            let text = record.edition?.text
        else { return nil }
        let provisioner = own.filter { PolicySetting(path: $0.key.name, text: "").isOfProvisioner }
        let whole = text + (provisioner.policyText ?? "")
        return (try? PolicyFile.parse(Array(whole.utf8), clusterPolicy)).map(ClusterValues.init)
    }
}

/// The options that the balancers of release 0.6.0 shared, in the format of `cluster-options.json`.
struct LegacyOptions: Decodable {
    private struct Group: Decodable {
        struct Owner: Decodable { let node: String }
        struct Content: Decodable {
            /// By the option's name. The text of a path is empty.
            let options: [String: String]
            /// By the option's name, and in a folder also a slash and the file's name.
            let files: [String: Data]
        }

        let owner: Owner
        let content: Content
    }

    static let fileName = "cluster-options.json"
    static let bytesMax = 32 << 20

    private let format: Int
    /// By the name of each group's first option.
    private let groups: [String: Group]

    init?(bytes: [UInt8]) {
        guard let read = try? JSONDecoder().decode(Self.self, from: Data(bytes)), read.format == 1
        else { return nil }
        self = read
    }

    /// Reads the file of a member that still has that release. Without it, a balancer that has no disk could not
    /// tell whether its cluster admits guests. It blocks.
    init?(from member: ClusterMember, keyring: Keyring) {
        guard let secret = keyring.primary.derived(1, context: "hokmopts") else { return nil }
        let seed = SeedAddress(host: member.address.host, port: member.address.port)
        var bytes: [UInt8] = []
        while UInt32(truncatingIfNeeded: ShortHash.number(of: bytes)) | 1
            != member.metadata.optionsDigest
        {
            var request = WireWriter()
            request.count(bytes.count)
            let exchange = GuestExchange(secret: secret)
            guard let packet = try? GuestStream.request(exchange.request(request.bytes), to: seed),
                let page = exchange.body(of: packet), !page.isEmpty, bytes.count < Self.bytesMax
            else { return nil }
            bytes += page
        }
        self.init(bytes: bytes)
    }

    /// The values that a node with these settings has followed, or has kept for the other nodes.
    func followed(by settings: Settings) -> LocalFiles {
        var followed = LocalFiles()
        let name = settings.nodeName
        for (first, group) in groups.sorted(by: { $0.key < $1.key }) where group.owner.node != name
        {
            let rows = Settings.shared.filter { row, key in
                row.name == first || first == "auth" && row.name.hasPrefix("auth-")
                    || first == "players" && key.part == .listener
            }
            guard let part = rows.first?.key.part else { continue }
            // A balancer that set one option of a group followed none, and only launched ones followed the limits.
            let isOwn =
                settings.playersAddress != nil && !rows.allSatisfy { settings.hasDefault($0.row) }
            let isLimit = first == "hold" || first.hasSuffix("-per-address-max")
            guard part.isOffered || !isOwn && (!isLimit || settings.isLaunched) else { continue }
            for (row, key) in rows where !row.sets(\.tlsKey) {
                followed.values[key] = Self.value(of: row, in: group.content, addingTo: &followed)
            }
        }
        return followed
    }

    private static func value(
        of row: Setting, in content: Group.Content, addingTo files: inout LocalFiles
    )
        -> ClusterValue?
    {
        guard let text = content.options[row.name] else { return nil }
        guard let file = OptionFile.of(row) else {
            return row.isURL ? files.add(Array(text.utf8), isSecret: true) : .text(text)
        }
        var bytes = Array(content.files[row.name] ?? Data())
        if row.sets(\.tlsCertificate) {
            let key = Array(content.files[Settings.row(\.tlsKey).name] ?? Data())
            bytes = PackedFiles(.init(certificate: bytes, key: key)).bytes
        } else if row.isFolder {
            let named = content.files.map {
                (String($0.key.dropFirst(row.name.count + 1)), Array($0.value))
            }
            bytes =
                PackedFiles(files: BrandFiles(Dictionary(named) { $1 }, folder: "").contents).bytes
        } else {
            bytes = (try? TextDecoder.decode(bytes)) ?? bytes
        }
        // That release passed files with mistakes on. Without its keys or its certificate, no balancer starts.
        guard file.isSecret || (try? file.check(bytes, row.name, Settings())) != nil else {
            return nil
        }
        return files.add(bytes, isSecret: file.isSecret)
    }
}
