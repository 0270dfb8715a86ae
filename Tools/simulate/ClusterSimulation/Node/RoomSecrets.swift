internal import Core
internal import Game

/// Generates the secrets of the rooms in a run. Despite `Sendable`, it is only used in the run's
/// one thread.
final class RoomSecrets: @unchecked Sendable {  // One thread runs a world.
    private var generator: SplitMix64

    init(seed: UInt64) { generator = SplitMix64(seed: seed) }

    func next() -> Game.Seed {
        let bytes = (0..<Game.Seed.byteCount).map { _ in
            UInt8.random(in: 0...255, using: &generator)
        }
        guard let seed = Game.Seed(bytes: bytes) else { preconditionFailure("a seed has 32 bytes") }
        return seed
    }
}
