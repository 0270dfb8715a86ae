import FaultInjection
import Game
import Glibc

@testable import PlayerProtocol

/// The seed of the random tests. `SEED=n` in the environment replays a failure.
let testSeed: UInt64 = TestSeed.value

func parse(_ text: String) throws(ClientMessageError) -> PlayerMessage {
    try PlayerMessage(json: Array(text.utf8).span.bytes)
}

func text(_ bytes: [UInt8]?) -> String {
    bytes.map { String(decoding: $0, as: UTF8.self) } ?? "nothing"
}
