import ClusterConfiguration
import Glibc
import Rooms
import URLs

/// Passes the options of a scaler to the servers that it launches, by `Setting.scope`.
///
/// Every provisioner passes one variable with all of them. It contains no secret, only the names of
/// files. A server uses its values only where it has none of its own.
extension Settings {
    /// The variable has `NAME=VALUE` pairs between commas, or the path of a file with that text. The
    /// values are percent-encoded, because shells and templates pass the text on.
    static let inheritedVariable = "HOKMD_INSTANCE_INHERITED"

    /// The value of `inheritedVariable`; empty if all options have their defaults.
    var inheritedText: String {
        (Self.table + Self.testTable).filter { $0.isInherited && !hasDefault($0) }
            .map { "\($0.name)=\(PercentEncoding.encode(text(of: $0)))" }.joined(separator: ",")
    }

    /// The same for a server on this machine.
    var inheritedTextWithMachine: String {
        "machine=\(machineName)" + (inheritedText.isEmpty ? "" : ",\(inheritedText)")
    }

    /// The flags for a server on this machine.
    var inheritedFlags: [(name: String, text: String)] {
        // These are flags even with their default values. Scripts that wrap the program rely on
        // them.
        let constant: [PartialKeyPath<Settings>] = [
            \.cluster, \.capacity, \.rooms.replicas, \.rooms.botStrength,
            \.rooms.botThinkTime.asSetting, \.logLevel, \.logFormat,
        ]
        return Self.table.filter { setting in
            if constant.contains(where: setting.sets) { return true }
            guard setting.isInherited || setting.scope == .inheritedOnThisMachine,
                !hasDefault(setting)
            else { return false }
            // An audit log has one writer, and a pipe with tokens can be read only once.
            return !setting.sets(\.auditLog)
                && (!setting.sets(\.adminTokenFile) || Self.isReadableFile(text(of: setting)))
        }.map {
            ($0.name, $0.sets(\.capacity) ? capacity.asNumber.text : text(of: $0))
        }
    }

    /// Takes the scaler's values for the options that have their defaults. The variables and flags
    /// of this server are applied afterwards.
    mutating func inherit(
        _ variable: (String) -> String?, read: (String) throws(SettingsError) -> [UInt8]
    ) {
        guard var text = variable(Self.inheritedVariable) else { return }
        if text.hasPrefix("/") { text = String(decoding: (try? read(text)) ?? [], as: UTF8.self) }
        for pair in text.split(separator: ",").map({ $0.split(separator: "=", maxSplits: 1) }) {
            // The scaler may be of a newer release, with other options and values.
            guard pair.count == 2,
                let setting = (Self.table + Self.testTable).first(where: { $0.name == pair[0] }),
                setting.isInherited || setting.sets(\.machine), hasDefault(setting)
            else { continue }
            let value = PercentEncoding.decode(pair[1])
            if setting.sets(\.auditLog) {
                auditsAtScaler = true
            } else if setting.sets(\.adminTokenFile), !Self.isReadableFile(value) {
                isAdminLocked = true
            } else {
                try? setting.apply(&self, setting.values(in: value))
            }
        }
    }

    func hasDefault(_ setting: Setting) -> Bool {
        setting.texts(self) == setting.texts(Settings())
    }

    func text(of setting: Setting) -> String { setting.texts(self).joined(separator: ",") }

    static func isReadableFile(_ path: String) -> Bool {
        var about = stat()
        return stat(path, &about) == 0 && about.st_mode & S_IFMT == S_IFREG
            && access(path, R_OK) == 0
    }
}
