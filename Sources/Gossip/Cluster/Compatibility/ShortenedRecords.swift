// An incompatible node of release 0.3.0 or earlier still gossips. It forwards a member's record without its
// capabilities, its machine and its scaler's rank, and one of release 0.4.0 without its `rampSteps`. The table's hash
// does not show that, and SWIM ignores a second record with the same incarnation.

extension Member {
    /// This record, with the fields that only `other` has. All but the rank and the steps are constant while a process runs.
    func completed(by other: Member) -> Member? {
        let rank =
            metadata.scalerRank
            ?? (incarnation == other.incarnation ? other.metadata.scalerRank : nil)
        let steps = max(
            metadata.rampSteps, incarnation == other.incarnation ? other.metadata.rampSteps : 0)
        guard
            metadata.machine.isEmpty || rank != metadata.scalerRank || steps != metadata.rampSteps,
            !other.metadata.machine.isEmpty,
            incarnation.instance == other.incarnation.instance,
            metadata.version == other.metadata.version
        else { return nil }
        var whole = self
        whole.metadata.machine = other.metadata.machine
        whole.metadata.capabilities = other.metadata.capabilities
        whole.metadata.wantsDowngrade = other.metadata.wantsDowngrade
        whole.metadata.scalerRank = rank
        whole.metadata.rampSteps = steps
        return whole
    }
}

extension MembershipState {
    /// Completes the stored record at `position` and a received one by each other.
    ///
    /// - Returns: the received record.
    mutating func complete(_ position: Int, with received: Member) -> Member {
        let known = table.entries[position].member
        guard let whole = known.completed(by: received) else {
            return received.completed(by: known) ?? received
        }
        table.annotate(position) { $0.member = whole }
        spread(.member(whole.id))
        emit(.member(whole, was: whole.status))
        return received
    }

    /// Asks a member that has answered a ping for its own record, if the stored one may be short.
    mutating func requestWholeRecord(of source: PacketSource) {
        guard !own.metadata.machine.isEmpty, let known = table[source.id]?.member.metadata else {
            return
        }
        let lacksRank =
            own.metadata.scalerRank != nil && known.modes.contains(.scaler)
            && known.scalerRank == nil
        guard known.machine.isEmpty || lacksRank else { return }
        enqueue(
            OutgoingPacket(
                to: source.address, recipient: source.id, message: .pull([source.id]),
                keyID: source.keyID))
    }
}
