internal import Game
internal import JSON

// The translation for clients of level 1: they send no profile, and receive no `CompanyEvent`.

extension ClientProfile {
    /// The largest integer that JavaScript represents exactly. Rooms derive larger keys for
    /// signed users, so that no client can send one of those.
    private static let keyMax = (1 << 53) - 1

    /// Reads the profile from a message that enters a room. Without `level`, the other fields are
    /// unknown fields of level 1, and so may have any value. So may those that release 0.2.0 ignored.
    init(_ message: borrowing JSONScanner, of kind: ClientMessageKind) throws(ClientMessageError) {
        self.init()
        var scanner = copy message
        try scanner.enterMessage()
        var second = copy scanner
        while scanner.nextMember() {
            if scanner.key(is: "level"), let asked = try? scanner.int(), asked > 1 { level = 2 }
        }
        while level > 1, second.nextMember() {
            if second.null() { continue }
            do throws(JSONError) {
                if second.key(is: "picture") {
                    picture = UInt8(try second.int(in: Occupant.pictureRange))
                } else if second.key(is: "key") {
                    key = UInt64(try second.int(in: 1...Self.keyMax))
                } else if second.key(is: "extras") {
                    hasExtras = (try? second.bool()) == true
                } else if kind == .quick, second.key(is: "late") {
                    preferences.acceptsRunning = (try? second.bool()) == true
                } else if kind == .quick, second.key(is: "short") {
                    preferences.isShort = (try? second.bool()) == true
                } else if kind == .watch, second.key(is: "name") {
                    spectatorName = (try? second.string()).flatMap(PlayerText.checkedName)
                } else if kind == .join || kind == .watch, second.key(is: "table") {
                    table = (try? second.string()).flatMap(TableLink.init).map { LinkRequest($0) }
                }
            } catch { throw .unreadable(second.key(), error) }
        }
    }
}

extension JSONWriter {
    /// Writes the events that a client of level 1 gets in place of `event`.
    ///
    /// - Returns: their number, which may be 0.
    mutating func eventsAtLevel1(_ event: CompanyEvent, _ running: RunningTurn?) -> Int {
        let plain = event.plainEvents
        for each in plain { self.event(each, running) }
        return plain.count
    }
}
