import Admin
import ArgumentParser
import Glibc

/// Options that select the node for an operator's command, and the output format.
struct OperatorOptions: ParsableArguments {
    @Option(help: "The daemon's admin port; also HOKMD_ADMIN. (default: 127.0.0.1:7801)")
    var admin: String?

    @Option(
        name: .customLong("admin-token-file"),
        help: "The file with the admin port's token; also HOKMD_ADMIN_TOKEN_FILE.")
    var tokenFile: String?

    @Flag(help: "Print JSON.")
    var json = false

    /// The client for the selected admin port. Throws a `Failure` if the address or the token file
    /// is invalid.
    func client() throws(Failure) -> AdminClient {
        AdminClient(address: try address(), token: try token())
    }

    /// The address of the selected admin port.
    func address() throws(Failure) -> HostPort {
        let (name, text) =
            if let admin {
                ("--admin", admin)
            } else {
                ("HOKMD_ADMIN", Self.variable("HOKMD_ADMIN") ?? node.admin.text)
            }
        let address: HostPort
        do throws(InvalidValue) {
            address = try HostPort(text: text)
        } catch { throw Failure(.badUsage, "\(name): \(error.reason)") }
        guard address.port > 0 else {
            throw Failure(.badUsage, "\(name): cannot connect to port 0")
        }
        return address
    }

    /// The settings in the file that `HOKMD_CONFIG` names, so that a command in a node's container
    /// finds that node. They are the defaults if another node is selected or the file is unusable.
    private var node: Settings {
        guard admin == nil else { return Settings() }
        let settings = try? Settings(flags: [], variable: Self.variable, read: TextFile.read)
        guard let settings, [nil, settings.admin.text].contains(Self.variable("HOKMD_ADMIN")) else {
            return Settings()
        }
        return settings
    }

    private func token() throws(Failure) -> String? {
        let file = tokenFile ?? Self.variable("HOKMD_ADMIN_TOKEN_FILE") ?? node.adminTokenFile?.text
        guard let file else { return nil }
        do throws(AdminToken.FileError) {
            return try AdminToken.text(ofFile: file)
        } catch { throw Failure(.badUsage, error.description) }
    }

    private static func variable(_ name: String) -> String? {
        getenv(name).map { String(cString: $0) }.flatMap { $0.isEmpty ? nil : $0 }
    }
}
