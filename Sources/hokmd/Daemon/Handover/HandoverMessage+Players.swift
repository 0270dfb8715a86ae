internal import Core
import Gateway

extension HandoverMessage {
    init(players: ArraySlice<SavedPlayer>) {
        self.init(.players, descriptors: players.map(\.descriptor)) { writer in
            // A growing array would leave copies of the keys in freed memory.
            writer = WireWriter(reserving: players.reduce(0) { $0 + $1.encodedBytesMax })
            for player in players { player.encode(into: &writer) }
        }
    }

    func players() throws(Failure) -> [SavedPlayer] {
        try decode { reader in
            var players: [SavedPlayer] = []
            for descriptor in descriptors {
                players.append(try SavedPlayer(from: &reader, descriptor: descriptor))
            }
            return players
        }
    }
}
