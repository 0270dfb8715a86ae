import AdminRoutes
import Calls
import RoomMessages
import Synchronization

@testable import Admin
@testable import NodeAdmin

/// A node whose answers a test sets, and that remembers what was asked of it.
final class FakeSource: AdminSource {
    struct State: Sendable {
        var notReadyReason: String?
        var status = Sample.status
        var trace: String?
        var matchAnswer = MatchAnswer.notFound
        /// The answer to every action.
        var refusal: AdminRefusal?
        /// Without a scaler, its queries are refused. With one, each answer has its number.
        var hasScaler = false
        var received: [(call: any RoutedCall, operatorName: String?)] = []
        var timeline: [[String: String]] = []
    }

    let state = Mutex(State())
    let calls = NodeCalls.routed

    func set(_ change: (inout State) -> Void) { state.withLock { change(&$0) } }
    var timeline: [[String: String]] { state.withLock { $0.timeline } }
    var operators: [String?] {
        state.withLock { $0.received.filter { $0.call.auditFields != nil }.map(\.operatorName) }
    }

    /// The actions as the audit log describes them, such as `drain s2`.
    var actions: [String] {
        state.withLock {
            $0.received.compactMap { $0.call.auditFields?.map(\.value).joined(separator: " ") }
        }
    }

    func received<Call>(_ type: Call.Type) -> [Call] {
        state.withLock { $0.received }.compactMap { $0.call as? Call }
    }

    func notReadyReason() async -> String? { state.withLock { $0.notReadyReason } }
    func metricsPage(asksOthers: Bool) async -> [UInt8] { Array("hokmd_node_up 1\n".utf8) }
    func recordAction(_ fields: [String: String]) async { set { $0.timeline.append(fields) } }

    func answer(_ call: any RoutedCall, by name: String?) async throws(AdminRefusal) -> CallReply {
        set { $0.received.append((call, name)) }
        let now = state.withLock { $0 }
        switch call {
        case is GetStatus: return now.status.reply
        case is GetMembers: return Sample.members.reply
        case is ListRooms: return Sample.rooms.reply
        case is ListKeys: return KeysReport(keys: []).reply
        case is GetLogLevel: return GetLogLevel.Answer(level: "info").reply
        case is GetScaling: return Sample.scaling.reply
        case let call as any MatchCall: return try call.reply(to: now.matchAnswer)
        case let call as GetRoom:
            guard let room = Sample.rooms.rooms.first(where: { $0.room == call.code }) else {
                throw AdminRefusal(.notFound, "there is no room \(call.code)")
            }
            return room.reply
        case is GetScalingTrace:
            guard let trace = now.trace else { throw AdminRefusal(.notFound, "no scaler") }
            return CallReply(Array(trace.utf8))
        default: break
        }
        if let action = type(of: call).route.action {
            if let refusal = now.refusal { throw refusal }
            return ActionReport("\(action) done").reply
        }
        guard now.hasScaler else { throw AdminRefusal(.noScaler, "no scaler") }
        let number = now.received.count { $0.call.auditFields == nil }
        return CallReply(Array(#"{"number":\#(number)}"#.utf8), node: "sc1")
    }
}

/// The call of a request, as the admin port reads it.
func parsed(_ method: AdminRequest.Method, _ target: String, _ body: String = "") throws
    -> AdminRouter.Parsed?
{
    let request = AdminRequest(method, target, body: Array(body.utf8))
    let entry = AdminRouter(NodeCalls.routed).entries(at: request.path).first {
        method.selects($0.route.method)
    }
    guard let entry else { return nil }
    return try AdminRouter.parse(request, as: entry.type)
}
