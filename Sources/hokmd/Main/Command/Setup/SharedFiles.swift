import Core
import Glibc
import Gossip
import Platform

/// The options of an invitation, with the files that they name. These go into the folder `shared` beside the
/// configuration, under the names of their options.
struct SharedFiles {
    private let grant: InvitationGrant
    private let folder: String
    private let isPackage: Bool

    init(_ grant: InvitationGrant, beside configuration: String) {
        self.grant = grant
        folder = OwnedFile.absolute(Folder.containing(configuration)) + "/shared"
        isPackage = configuration == PackageService.configuration
    }

    private var brought: [Setting] {
        SharedSettings.brought.filter { grant.options[$0.name] != nil }
    }

    private var withFiles: [Setting] {
        brought.filter { $0.isPath && grant.options[$0.name] != "" }
    }

    var options: [String: String] {
        var options = grant.options.filter { option in brought.contains { $0.name == option.key } }
        for setting in withFiles { options[setting.name] = "\(folder)/\(setting.name)" }
        return options
    }

    /// The options that the inviting node has, but has not sent.
    var missing: [String] {
        SharedSettings.brought.map(\.name).filter {
            grant.configured.contains($0) && grant.options[$0] == nil && $0 != "dry-run"
        }
    }

    func write() throws(Failure) {
        guard !withFiles.isEmpty else { return }
        try file(folder, isFolder: true).makeFolder()
        for setting in withFiles {
            let path = "\(folder)/\(setting.name)"
            try failing(as: .failed) { try FormerFile.putAside(path) }
            if setting.isFolder { try file(path, isFolder: true).makeFolder() }
            for (name, text) in grant.files where setting.hasFile(named: name) {
                guard let bytes = Base64URL.decode(text) else { continue }
                try file("\(folder)/\(name)", isFolder: false).write(bytes)
            }
        }
    }

    /// The service may read its files, but not change them.
    private func file(_ path: String, isFolder: Bool) -> OwnedFile {
        var file = OwnedFile(private: isPackage ? PackageService.stateFolder + "/" : path)
        if isPackage { file.user = 0 }
        let mode: mode_t = isPackage ? 0o750 : 0o700
        return OwnedFile(
            path: path, user: file.user, group: file.group, mode: isFolder ? mode : mode & 0o666)
    }
}
