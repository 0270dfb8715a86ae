/// Starts and ends servers for the scaler, for instance as local processes, as systemd units or in
/// a cloud.
///
/// A new provisioner implements this protocol and gets a case in `ProvisionerPlan`.
///
/// Every call MUST return within a time limit of its own. It may be repeated, after a restart or by
/// another scaler that can't know how far the first one came.
package protocol Provisioner: Sendable {
    /// Starts a server with the requested name. Returns when the server was started, not when it is
    /// ready. If one of this name already exists, the call does nothing and succeeds.
    ///
    /// The returned text tells the operator where the server runs, such as `pid 4711`.
    func launch(_ request: LaunchRequest) async throws(ProvisionerError) -> String

    /// All servers that were launched for this cluster and have not ended, whichever scaler
    /// launched them.
    func list() async throws(ProvisionerError) -> [ListedInstance]

    /// Ends a server. It is no error if there is none of this name.
    func terminate(_ instance: InstanceID) async throws(ProvisionerError)

    /// The version that a launch without one starts, as of the last list; nil if it has no name or
    /// is not known. No launch changes it.
    var defaultVersion: String? { get }
}

extension Provisioner {
    package var defaultVersion: String? { nil }
}
