internal import Core

/// Writing to disk: a message that binds this node is sent only after the matching record is on
/// disk.
extension ViewMachine {
    /// Writes the current state to disk, and carries out `release` once it is there.
    mutating func write(then release: Release) {
        guard !isVotingDisabled else {
            if case .install(let view) = release { install(view) }
            return
        }
        lastToken += 1
        let record = Promises(disk: disk, view: view, voter: voter)
        unwritten.append(Written(token: lastToken, record: record, then: release))
        effects.append(.persist(record, token: lastToken))
    }

    /// As above, but carries out `release` at once if the same record is on disk already. This
    /// happens when an answer is repeated.
    mutating func write(
        then release: Release, now: Instant, using generator: inout some RandomNumberGenerator
    ) {
        let record = Promises(disk: disk, view: view, voter: voter)
        guard unwritten.isEmpty, lastWritten == record else {
            write(then: release)
            return
        }
        carryOut(release, now: now, using: &generator)
    }

    mutating func release(
        through token: UInt64, now: Instant, using generator: inout some RandomNumberGenerator
    ) {
        let written = Array(unwritten.prefix { $0.token <= token })
        unwritten.removeFirst(written.count)
        for entry in written {
            lastWritten = entry.record
            carryOut(entry.then, now: now, using: &generator)
        }
    }

    private mutating func carryOut(
        _ release: Release, now: Instant, using generator: inout some RandomNumberGenerator
    ) {
        switch release {
        case .send(let body, let target):
            if target == configuration.id {
                deliver(body, from: target, now: now, using: &generator)
            } else {
                send(body, to: target)
            }
        case .install(let view):
            heldNumber = view.number
            install(view)
        }
    }

    /// Puts a view in force. This normally happens once the view is on disk, so that no crash takes
    /// the node back to an older one. After `ViewTiming.patience` it happens without the disk,
    /// since rooms wait for the slowest node.
    mutating func install(_ view: View) {
        if view.number == number { patienceDeadline = .never }
        guard view.number > installed?.number ?? 0 else { return }
        installed = view
        effects.append(.install(view))
    }

    /// Handles a disk that failed. Votes that wait for the disk are discarded. Views that wait for
    /// it are put in force, because a server with an old view could not share rooms with any other
    /// server.
    mutating func fallSilent() {
        let waiting = unwritten
        unwritten = []
        proposer = nil
        resendDeadline = .never
        if !isVotingDisabled { effects.append(.muted) }
        isVotingDisabled = true
        for entry in waiting { write(then: entry.then) }
    }
}
