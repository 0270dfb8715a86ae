internal import Core
internal import Game
internal import Gossip
internal import Simulation

/// The operator after the faults. It tests that the store commits, and steps in only where the store
/// is meant to wait:
///
/// | state | command |
/// |---|---|
/// | no running replica has data since the view's floor | `recover` |
/// | those that have are damaged, and there is another disk | `recover` |
/// | all intact replicas have restarted, and another disk is ahead of them | `recover` |
/// | a disk is gone, and no two restarted replicas confirm each other | `forget` |
/// | fewer machines run than a commit needs, or would after a replica's drain | `forget` |
///
/// With a database, the store waits only while no replica runs.
/// If one of the absent replicas has only been retired, the operator starts it again instead.
final class StoreOperator {
    private unowned let run: StoreRun
    /// When the store last answered a command.
    var committedAt = Instant.origin
    private var probeAt = Instant.origin
    private var actedAt = Instant.origin

    private static let probeInterval = Duration.seconds(1)
    /// A probe may wait for the primary's next turn, a change of views, and distant replicas.
    private static let patience = Duration.seconds(5)

    init(in run: StoreRun) { self.run = run }

    func remainingProblem(in world: World) -> String? {
        let running = run.files.filter { $0.actor != nil }
        guard !running.isEmpty else { return nil }
        guard committedAt > run.faults.nodeChangedAt,
            committedAt.duration(to: world.now) < Self.patience * 2
        else {
            let states = running.map {
                "n\($0.node.index) \(brief($0.contents.state)) \(brief($0.actor?.status as Any))"
            }
            return "the store does not commit: \(states.joined(separator: "; "))"
        }
        return run.disks.difference
    }

    func advance(_ world: inout World) {
        guard probeAt <= world.now else { return }
        probeAt = world.now.advanced(by: Self.probeInterval)
        run.probe()
        // A replica that drains stays while the store needs it, so commits go on.
        let isDraining = run.files.contains { $0.actor != nil && $0.node.lifecycle != .staying }
        let since = max(
            isDraining ? .origin : committedAt, actedAt, run.clients.faultsEndedAt ?? .origin)
        guard since.duration(to: world.now) >= Self.patience,
            let list = world.viewCheck.latest?.store
        else { return }
        actedAt = world.now
        act(on: list, in: &world)
    }

    private func act(on list: StoreView, in world: inout World) {
        let running = run.files.filter { $0.actor != nil }
        let listed = run.files.filter { file in list.replicas.contains { $0.node == file.node.id } }
        let absent = listed.filter { $0.actor == nil }
        let filled = listed.filter {
            $0.actor != nil && $0.contents.state.position != nil
                && $0.contents.rank >= (list.floor.view, list.floor.number)
        }
        let intact = filled.filter { !$0.contents.state.isDamaged }.map(\.node.id)
        let isSure =
            list.replicas.allSatisfy { $0.state == .founding }
            || list.replicas.contains { $0.state == .current && intact.contains($0.node) }
        let sources = filled.filter { intact.isEmpty || intact.contains($0.node.id) }
        let isOutdated = running.contains { other in
            sources.allSatisfy { $0.contents.rank < other.contents.rank }
        }
        // A database has the data, whichever replica runs.
        if run.database != nil, absent.count < listed.count { return }
        let lacksData =
            !isSure && (intact.isEmpty && (filled.isEmpty || run.files.count > 1) || isOutdated)
        let numbers = sources.map(\.contents.rank.1).sorted(by: >)
        let isConfirmed = intact.count >= 2 && numbers[0] - numbers[1] <= 1
        let others = run.files.filter { file in
            file.actor == nil && !file.isDiscarded && !listed.contains { $0 === file }
        }
        let canSettle = isSure || !lacksData && (absent.isEmpty && others.isEmpty || isConfirmed)
        let staying = running.filter { $0.node.lifecycle == .staying }
        guard let console = running.first?.node.index,
            !canSettle || Set(staying.map(\.machine)).count < list.minimum
        else { return }
        if let discarded = absent.first(where: \.isDiscarded) {
            world.fail(
                (
                    .stored,
                    "the store waits for n\(discarded.node.index), which was replaced cleanly"
                ))
        } else if let retired = absent.first(where: { !$0.isDestroyed }) {
            guard !retired.node.isAlive else { return }
            run.count("operator_restart")
            world.start(retired.node.index, withKeysOf: console)
        } else if lacksData {
            run.count("operator_recover")
            run.disks.reviewLosses()
            world.recover(without: listed.map(\.node.index), at: console)
        } else {
            run.count("operator_forget")
            run.disks.reviewLosses()
            for file in run.files where file.isDestroyed || others.contains(where: { $0 === file })
            {
                world.forget(file.node.index)
            }
        }
    }
}
