internal import Core
import Gossip
import Policy
import Scaler

enum ScalerFuzz {
    /// A decoded state must be equal after it was encoded and decoded again, and a scaler must be
    /// able to continue with it.
    static func takeOver(_ bytes: [UInt8]) {
        guard let state = ScalerState(decoding: bytes) else { return }
        precondition(ScalerState(decoding: state.encode()) == state, "encoding changed a state")
        let events = ScalerState.events(in: bytes)
        let again = ScalerState.events(in: state.encode(events: events))
        precondition(again.map(\.text) == events.map(\.text), "encoding changed events")
        guard let policy else { preconditionFailure("the fuzzer's policy is invalid") }
        let start = Moment(seconds: 1_800_000_000)
        var machine = ScalerMachine(policy, at: start)
        let own = ClusterState.Scaler(id: NodeID(rawValue: 2), name: "b")
        machine.update(
            ClusterState(own: own, seesMajority: true, scalers: [own], servers: []))
        machine.handleSharedState(state, from: NodeID(rawValue: 1))
        for second in 1...6 {
            for effect in machine.advance(to: start + .seconds(second)) {
                switch effect {
                case .list(let request): machine.handleList([], request: request)
                case .audit(let action): machine.handleAuditResult(action.id, true)
                default: break
                }
            }
        }
    }

    /// Records from a file must be equal after they were written and read again.
    static func history(_ bytes: [UInt8]) {
        let (records, _) = HistorySegment.decode(bytes)
        let again = HistorySegment.header + records.flatMap(HistorySegment.encode)
        precondition(HistorySegment.decode(again).records == records, "minutes changed")
    }

    private static let policy = try? ScalingPolicy(
        Array(
            """
            apiVersion: hokmd/v1
            kind: ScalingPolicy
            policy: buffer
            capacity: {playersPerInstance: 50, startTime: 5s}
            policies: {buffer: {of: players, free: 20}}
            """.utf8
        ).span, file: "p", zone: { _ in nil })
}
