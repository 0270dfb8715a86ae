import Core
import Glibc
import PlayerProtocol
import TestSupport
import Testing

@testable import Game

/// Checks that no message to a viewer has a card that the viewer must not know.
@Suite struct SecrecyTests {
    /// All cards in a message: two characters between quotation marks.
    private func cards(in message: [UInt8]) -> CardSet {
        var found = CardSet()
        for index in message.indices.dropLast(3)
        where message[index] == UInt8(ascii: "\"") && message[index + 3] == UInt8(ascii: "\"") {
            if let card = Card(rank: message[index + 1], suit: message[index + 2]) {
                found.insert(card)
            }
        }
        return found
    }

    @Test(arguments: 1...Rounds.share(of: UInt64(25)))
    func `no message shows a hidden card of another player or the seed of the current hand`(
        seed: UInt64
    ) throws {
        var generator = SplitMix64(seed: seed)
        var table = try Table.started(target: 3, using: &generator)
        let viewers = Seat.all.map { Viewer.seat($0) } + [.spectator]
        var seedsShown = 0
        while let (action, seat) = table.randomMove(using: &generator) {
            let running = Array(
                Hex.encode(table.identity.secret.subkey(table.position.handNumber).bytes).utf8)
            let handBefore = table.position.handNumber
            let secret = Array(Hex.encode(table.identity.secret.bytes).utf8)
            let events = try table.apply(action, by: seat, at: 0)
            for viewer in viewers {
                let known = allowed(viewer, table)
                let frame = EventFrame.json(events, version: table.version, for: viewer) ?? []
                let state = JoinedMessage(
                    re: 1, room: table.identity.room, seat: nil, token: nil,
                    version: table.version, state: table.view(for: viewer), remaining: 5
                ).json()
                for message in [frame, state] {
                    // A frame that ends a hand has cards and the seed of that hand, which are
                    // public now.
                    let isLast = table.position.handNumber != handBefore || table.turn == nil
                    if !isLast || message == state {
                        #expect(cards(in: message).subtracting(known).isEmpty)
                        #expect(!contains(message, running))
                    } else if contains(message, running) {
                        seedsShown += 1
                    }
                    #expect(!contains(message, secret))
                }
            }
        }
        #expect(seedsShown >= viewers.count, "the search must find the seeds of finished hands")
    }

    /// The cards that the viewer may know: the played ones, and the viewer's own as far as they
    /// were dealt.
    private func allowed(_ viewer: Viewer, _ table: Table) -> CardSet {
        guard let hand = table.position.hand else { return CardSet() }
        var known = CardSet((0..<hand.plays.count).map { hand.plays[$0].card })
        if case .seat(let seat) = viewer {
            if hand.trump != nil {
                known = known.union(hand.held[seat.index])
            } else if seat == hand.hakem {
                known = known.union(hand.firstPacket)
            }
        }
        return known
    }

    /// Uses the C library, since a loop in Swift took most of this suite's time in a debug build.
    /// Messages have no zero bytes.
    private func contains(_ message: [UInt8], _ part: [UInt8]) -> Bool {
        (message + [0]).withUnsafeBytes { message in
            (part + [0]).withUnsafeBytes { part in
                strstr(
                    message.baseAddress!.assumingMemoryBound(to: CChar.self),
                    part.baseAddress!.assumingMemoryBound(to: CChar.self)) != nil
            }
        }
    }

    @Test func `a new hand's first five cards go to the hakem alone`() throws {
        var generator = SplitMix64(seed: 9)
        let table = try Table.started(using: &generator)
        let hakem = try #require(table.position.hakem)
        for seat in Seat.all {
            let view = table.view(for: .seat(seat))
            #expect(view.cards.count == (seat == hakem ? 5 : 0))
            #expect(Seat.all.map { view.counts[$0.index] }.reduce(0, +) == 5)
        }
        #expect(table.view(for: .spectator).cards.isEmpty)
    }
}
