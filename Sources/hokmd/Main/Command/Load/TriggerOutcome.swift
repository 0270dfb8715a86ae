import Load
import NodeAdmin

/// How the scaler reacted to the load for one rule.
enum TriggerOutcome: Equatable {
    /// The scaler acted as the rule demands, this many seconds after the load began.
    case acted(seconds: Int, reason: String)
    /// The rule applied, but a cooldown, a limit or the mode prevented the action.
    case heldBack(seconds: Int, reason: String)
    /// The condition was met, but no decision named the rule. `last` is the reason of the latest
    /// decision.
    case silent(seconds: Int, last: String)
    /// The load did not fulfil the condition. The text contains the values that were reached.
    case unreached(String)
    case notDriven(String)

    /// Finds the reaction to a rule among the newest decisions of a report; nil if there is none
    /// yet.
    ///
    /// - Parameters:
    ///   - change: how many instances the rule adds, or removes if negative.
    ///   - seconds: how long ago the load began. Older decisions are ignored.
    init?(_ report: ScalingReport, rule: String, change: Int, seconds: Int) {
        let action = change > 0 ? "add" : "remove"
        var held: TriggerOutcome?
        for decision in report.decisions
        where decision.rule == rule && decision.ageSeconds <= seconds {
            let reason = decision.reason
            if decision.action == action {
                self = .acted(seconds: seconds, reason: reason)
                return
            }
            // Decisions use these words for a rule whose condition has held for the required time.
            // They use others while the condition has not held long enough.
            if reason.hasPart("rule \(rule) (") {
                held = held ?? .heldBack(seconds: seconds, reason: reason)
            }
        }
        guard let held else { return nil }
        self = held
    }

    var text: String {
        switch self {
        case .acted(let seconds, let reason): "after \(seconds) s: \(reason)"
        case .heldBack(let seconds, let reason): "held back, after \(seconds) s: \(reason)"
        case .silent(let seconds, let last): "no decision within \(seconds) s; the last: \(last)"
        case .unreached(let reason): "not reached: \(reason)"
        case .notDriven(let reason): "not driven: \(reason)"
        }
    }

    var isSeen: Bool {
        switch self {
        case .acted, .heldBack: true
        case .silent, .unreached, .notDriven: false
        }
    }

    var name: String {
        switch self {
        case .acted: "acted"
        case .heldBack: "held_back"
        case .silent: "silent"
        case .unreached: "unreached"
        case .notDriven: "not_driven"
        }
    }
}
