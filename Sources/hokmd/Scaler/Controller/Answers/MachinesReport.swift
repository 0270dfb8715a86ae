internal import Calls
internal import Core
internal import Policy
internal import Provisioners

/// The answer to `/v1/machines`: the servers and balancers that the scaler has launched.
package struct MachinesReport: CallAnswer, Codable {
    package struct Machine: Codable, Equatable, Sendable {
        package var name: String
        package var mode: String
        /// An `Instance.Phase`, or `unlisted`.
        package var state: String
        /// Whether an operator has given it back.
        package var returned: Bool
        package var ageSeconds: Int
        /// Nil until the node has joined, unless its launch has named a version.
        package var release: String?
        /// The provider's addresses, and then the one in the cluster.
        package var addresses: [String]
        /// What the provider bills so far; nil if the policy has no price.
        package var cost: Double?
    }

    package var machines: [Machine]
    package var currency: String?
    /// Whether the nodes are processes on a scaler's machine, and end with it.
    package var local: Bool

    init(_ scaler: ScalerMachine) {
        machines =
            scaler.machines.map { Machine($0, in: scaler) }
            + scaler.unlisted.map { Machine(unlisted: $0, in: scaler) }
        currency = scaler.policy.cost?.currency
        local = scaler.context.settings.hasPrivateList && scaler.rented.isEmpty
    }
}

extension MachinesReport.Machine {
    /// The scaler no longer has its age.
    fileprivate init(unlisted id: InstanceID, in scaler: ScalerMachine) {
        let member = scaler.roster.members[id.name] ?? scaler.balancers.roster.members[id.name]
        self.init(
            name: id.name, mode: id.mode, state: "unlisted", returned: false, ageSeconds: 0,
            release: member?.version, addresses: [member?.address?.host].compactMap(\.self))
    }

    fileprivate init(_ instance: Instance, in scaler: ScalerMachine) {
        let name = instance.id.name
        let age = max(scaler.now - (instance.rentedAt ?? instance.launchedAt), .zero)
        let billed = age + (scaler.policy.billingStep?.timeLeft(atAge: age) ?? .zero)
        let exists = instance.rentedAt != nil || instance.hasJoined
        let hours = exists ? billed.inSeconds / 3_600 : 0
        let member = scaler.roster.members[name] ?? scaler.balancers.roster.members[name]
        var hosts = instance.addresses.map(\.host)
        if let host = member?.address?.host, !hosts.contains(host) { hosts.append(host) }
        self.init(
            name: name, mode: instance.id.mode, state: instance.phase.rawValue,
            returned: instance.isReturned, ageSeconds: Int(age.inSeconds),
            release: instance.version ?? instance.release, addresses: hosts,
            cost: rounded(scaler.policy.cost.map { hours * $0.blendedPrice }))
    }
}
