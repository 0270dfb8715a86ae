/// Resolves a conflict between the variables and the configuration file about the admin port.
///
/// `HOKMD_ADMIN` and `HOKMD_ADMIN_TOKEN_FILE` have two uses: a node takes the address of its own
/// admin port from them, and commands such as `hokmd status` the address of the node to ask. If an
/// operator exports them for the commands, a node that starts in the same shell would try to listen
/// on another node's port.
///
/// So for these two options the configuration file takes precedence over the variables, with two
/// exceptions. If the file contains only the default, as the shipped file does, the variables win.
/// They also win if `HOKMD_ADMIN` has port 0 or stands for all addresses: no command could use
/// that, so it is meant for the node.
extension Settings {
    /// Restores the file's values for the admin port after the variables were applied.
    mutating func keepAdminPort(of file: Settings) {
        guard admin.port != 0, !["0.0.0.0", "::"].contains(admin.host) else { return }
        if file.admin != Settings().admin, file.admin != admin {
            admin = file.admin
            unusedVariables.append("HOKMD_ADMIN")
        }
        if let ownFile = file.adminTokenFile, ownFile != adminTokenFile {
            adminTokenFile = ownFile
            unusedVariables.append("HOKMD_ADMIN_TOKEN_FILE")
        }
    }
}
