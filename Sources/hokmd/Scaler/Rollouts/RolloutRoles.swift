import Link

/// The roles that give the two sides of a rollout their shares of the rooms.
struct RolloutRoles: Equatable {
    private(set) var new = ServerRole.active
    private(set) var old = ServerRole.active

    init(_ step: RolloutStep) {
        guard let share = step.share, !step.old.serving.isEmpty else { return }
        let granted = step.rollout.share ?? 1
        if step.rollout.phase == .checking {
            new = .canary(percent: 0)
        } else if share == 0 || step.new.serving.isEmpty {
            old = step.new.followsRoles ? .active : .preferred
            // A side stands by only when the other one takes its rooms.
            new = granted < 1 || step.old.takesRooms || step.new.has(.standby) ? .standby : .active
        } else if share == 1, step.rollout.phase.movesForward {
            new = step.old.followsRoles ? .active : .preferred
            old = step.new.takesRooms || step.old.has(.standby) ? .standby : .active
        } else if granted < 1 {
            new = .canary(percent: Int((share * 100).rounded()))
        }
    }
}
