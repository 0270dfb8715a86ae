package import Calls
internal import Provisioners

/// Puts another policy in force, for an operator.
package struct SelectPolicy: AdminCall {
    package typealias Answer = ActionReport
    package static let topic: UInt8? = 6
    package static var fields: [CallField<Self>] {
        [.init("policy", \.policy), .init("until", \.untilMilliseconds), .init("by", \.by)]
    }
    package var target: CallTarget { .actingScaler }

    /// Nil returns to the policy that the file selects.
    package var policy: String?
    /// The time since 1970.
    package var untilMilliseconds: Int64?
    package var by: String?

    package init() {}
}

/// Starts, pauses, resumes or undoes a rollout, for an operator.
package struct ChangeRollout: AdminCall {
    package enum Action: String, CaseIterable, CallValue, Sendable {
        case start, pause, resume, undo
    }

    package typealias Answer = ActionReport
    package static let topic: UInt8? = 9
    package static var fields: [CallField<Self>] {
        [
            .init("action", \.action).required, .init("version", \.version),
            .init("strategy", \.strategy), .init("by", \.by), .init("renew", \.renews),
        ]
    }
    package var target: CallTarget { .actingScaler }

    package var action = Action.start
    package var version: String?
    /// Whether a start keeps the version, and replaces all nodes nevertheless.
    package var renews = false
    /// Nil to use the policy file's strategy.
    package var strategy: String?
    package var by: String?

    package init() {}
}

/// Gives machines back, for an operator; see `MachineReturn`.
package struct ReturnMachines: AdminCall {
    package typealias Answer = ActionReport
    package static let topic: UInt8? = 37
    package static var fields: [CallField<Self>] { [.init("names", \.names)] }
    package var target: CallTarget { .actingScaler }

    /// Separated by commas; nil for all machines.
    package var names: String?

    package init() {}

    var ids: [InstanceID]? { names.map(InstanceID.list) }
}

/// Ends the wait for machines that an operator has deleted by hand, because their former provisioner fails.
package struct ForgetMachines: AdminCall {
    package typealias Answer = ActionReport
    package static let topic: UInt8? = 39
    package static var fields: [CallField<Self>] {
        [.init("names", \.names), .init("strangers", \.strangerNames)]
    }
    package var target: CallTarget { .actingScaler }

    /// Separated by commas.
    package var names = ""
    /// Those of them that were never members. The call is refused unless the scaler awaits each.
    package var strangerNames = ""

    package init() {}

    var ids: [InstanceID] { InstanceID.list(names) }
    var strangers: [InstanceID] { InstanceID.list(strangerNames) }
}

extension InstanceID {
    fileprivate static func list(_ names: String) -> [InstanceID] {
        names.split(separator: ",").map { InstanceID(String($0)) }
    }
}

/// Starts or cancels a `MachineTrial`, for an operator.
package struct ChangeTrial: AdminCall {
    package typealias Answer = ActionReport
    package static let topic: UInt8? = 35
    package static var fields: [CallField<Self>] { [.init("cancels", \.cancels)] }
    package var target: CallTarget { .actingScaler }

    package var cancels = false

    package init() {}
}
