/// The node behind the admin port: provides its reports and carries out operators' actions.
///
/// Every function MUST return within seconds: the port stops waiting after
/// `AdminLimits.answerTimeMax`. Reports contain no card, token or key.
package protocol AdminSource: Sendable {
    /// Why this node is not ready to do its work; nil if it is ready.
    func notReadyReason() async -> String?
    func status() async -> StatusReport
    func members() async -> MembersReport
    /// The rooms in the order of their codes, at most `limit` of them.
    func rooms(limit: Int) async -> RoomsReport
    /// The room with this code, on any server of the cluster.
    func room(_ code: String) async -> RoomReport?
    func scaling() async -> ScalingReport
    /// The load that the scaler has recorded, one line a minute, as CSV; nil if this node runs no
    /// scaler.
    func scalingTrace() async -> String?
    func keys() async -> KeysReport
    func logLevel() async -> String
    /// Carries out an action and returns one line that describes what was done. An action that
    /// takes longer than a few seconds is only started; `status` shows its progress.
    func perform(_ action: AdminAction) async throws(AdminRefusal) -> String
}
