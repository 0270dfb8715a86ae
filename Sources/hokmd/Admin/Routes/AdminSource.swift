package import Calls

/// The node behind the admin port, which answers its calls.
///
/// Every function MUST return within seconds: the port stops waiting after
/// `AdminLimits.answerTimeMax`. An action that takes longer is only started. Reports contain no card,
/// token or key.
package protocol AdminSource: Sendable {
    /// The calls that the port offers.
    var calls: [any RoutedCall.Type] { get }
    /// Why this node is not ready to do its work; nil if it is ready.
    func notReadyReason() async -> String?
    /// The metrics in Prometheus' text format.
    func metricsPage(asksOthers: Bool) async -> [UInt8]
    /// - Parameter name: the operator's name, if it is known.
    func answer(_ call: any RoutedCall, by name: String?) async throws(AdminRefusal) -> CallReply
    /// Adds an action that was carried out to the timeline, with the fields of its audit entry.
    func recordAction(_ fields: [String: String]) async
}

/// Issues a token for the dashboard of a port without a token file. The port answers this call itself.
package struct IssueToken: RoutedCall {
    package typealias Answer = ActionReport
    package static let route = AdminRoute.action("/v1/token", "token")

    package init() {}
}
