internal import JSON

/// Checks `events`: in order for each viewer, the same for all viewers, and by the rules.
extension MatchReferee {
    mutating func receivedEvents(_ message: JSONValue, by index: Int) {
        guard let version = message["version"]?.int, let events = message["events"]?.array,
            !events.isEmpty
        else {
            report(.malformed, "no version or no events: \(message)", index)
            return
        }
        guard viewers[index].isJoined else {
            report(.joining, "events before joined: \(message)", index)
            return
        }
        guard version > viewers[index].version else {
            report(.versionOrder, "\(version) after \(viewers[index].version)", index)
            return
        }
        viewers[index].version = version
        if hasLevelTwo, version <= viewers[index].confirmedVersion {
            report(.okBeforeFrame, "an ok at \(viewers[index].confirmedVersion) came first", index)
        }
        for event in events { checkLeak(event, by: index) }
        if !viewers[index].hasLevelTwo, let event = events.first(where: \.needsLevelTwo) {
            report(.level, "\(event)", index)
        }
        if version > viewers[index].viewVersion {
            viewers[index].viewVersion = version
            let dealt = viewers[index].view.dealt
            let findings = viewers[index].view.apply(frame: events)
            report(findings, index)
            if viewers[index].view.dealt != dealt { checkDealtCards(by: index) }
            viewers[index].allowRequestsIfHost()
        }
        let frame = PublicFrame(version: version, events: events)
        if frame.events.isEmpty {
            report(.dealing, "cards without a deal or a trump: \(message)", index)
        } else if viewers[index].isAhead {
            viewers[index].backlog.append(frame)
        } else {
            compare(frame, by: index)
            catchUp()
        }
    }

    /// Compares a frame with what the other viewers got. If this viewer is the first to get this
    /// version, the events are checked against the rules.
    private mutating func compare(_ frame: PublicFrame, by index: Int) {
        // A copy of the log must not be alive in `extend`, which would then copy all entries.
        if isNew(frame, for: index) { extend(frame, by: index) }
    }

    /// Compares a frame with the log, and returns whether it is newer than all frames there.
    private mutating func isNew(_ frame: PublicFrame, for index: Int) -> Bool {
        guard let log = histories[viewers[index].history].log, frame.version > log.floor else {
            return false
        }
        let missed = log.entries.dropFirst(viewers[index].next)
            .prefix(while: { $0.version < frame.version }).map(\.version)
        let next = viewers[index].next + missed.count
        if !missed.isEmpty {
            report(.missedFrame, "versions \(missed)", index, version: frame.version)
        }
        viewers[index].next = next
        guard frame.version <= log.version else { return true }
        guard next < log.entries.count, log.entries[next].version == frame.version else {
            let text = "no other viewer got \(frame.events)"
            report(.extraFrame, text, index, version: frame.version)
            return false
        }
        if log.entries[next].digest != frame.digest {
            let text = "the other viewers got other events than \(frame.events)"
            report(.differingEvents, text, index, version: frame.version)
        }
        viewers[index].next = next + 1
        return false
    }

    /// Applies a frame that no viewer has got before, and adds it to the log.
    private mutating func extend(_ frame: PublicFrame, by index: Int) {
        let history = viewers[index].history
        let before = histories[history].version
        resolveStates(in: history) { $0 < frame.version }
        var findings = histories[history].append(frame)
        if viewers[index].hasLevelTwo { findings += playedHands.apply(frame.events) }
        if let other = histories[1 - history].log,
            histories[history].log?.agrees(with: other, after: before) == false
        {
            findings.add(.differingEvents, "the levels differ up to \(frame.events)")
        }
        report(findings, index, version: frame.version)
        viewers[index].next = histories[history].log?.entries.count ?? 0
        resolveStates(in: history) { $0 <= frame.version }
    }

    /// Compares the stored frames of viewers who joined at a later version than the log had, once
    /// the log has reached that version.
    mutating func catchUp() {
        var progressed = true
        while progressed {
            progressed = false
            for index in viewers.indices where viewers[index].isAhead {
                guard let log = histories[viewers[index].history].log,
                    viewers[index].base <= log.version
                else { continue }
                viewers[index].isAhead = false
                viewers[index].next = log.index(after: viewers[index].base)
                let backlog = viewers[index].backlog
                viewers[index].backlog = []
                for frame in backlog { compare(frame, by: index) }
                progressed = true
            }
        }
    }

    /// Checks that no card was dealt to two seats.
    private mutating func checkDealtCards(by index: Int) {
        let view = viewers[index].view
        guard let seat = view.seat, let commitment = view.commitment, let cards = view.dealt
        else { return }
        if !dealt.contains(where: { $0.commitment == commitment }) {
            dealt = dealt.suffix(2) + [(commitment, [:])]
        }
        guard let hand = dealt.lastIndex(where: { $0.commitment == commitment }),
            dealt[hand].cards[seat] != cards
        else { return }
        for (other, others) in dealt[hand].cards {
            let shared = cards.intersection(others)
            if other == seat || !shared.isEmpty {
                let text = "\(seat) and \(other) were dealt \(shared.map(\.description).sorted())"
                report(.privateCards, text, index)
            }
        }
        dealt[hand].cards[seat] = cards
    }

    /// Checks that an event has cards only in the fields that the protocol defines for them.
    private mutating func checkLeak(_ event: JSONValue, by index: Int) {
        for member in event.members ?? [] where member.value.holdsCard {
            switch (event["type"]?.string, member.key) {
            case ("played", "card"), ("hakem", "draw"), ("cards", "cards"), ("hand", "reveal"),
                ("redeal", "cards"), ("burned", "card"), ("offer", "card"),
                ("said", "text"), ("emoted", "emote"), ("seated", "name"), (_, "type"):
                break
            default: report(.leak, "\(member.key) in \(event)", index)
            }
        }
    }
}

extension JSONValue {
    fileprivate var holdsCard: Bool {
        switch self {
        case .string(let text): RefereeCard(text) != nil
        case .array(let elements): elements.contains(where: \.holdsCard)
        case .object(let members): members.contains { $0.value.holdsCard }
        default: false
        }
    }
}
