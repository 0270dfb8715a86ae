internal import Core

/// A position at which a history begins, together with its bytes in a snapshot.
///
/// A snapshot is written for each move, but this position changes only once a hand. As a class it
/// also keeps `Table` small.
final class PastPosition: Sendable {
    let position: Position
    let encoded: [UInt8]
    let isLevel2: Bool

    init(_ position: Position) {
        var writer = WireWriter()
        if let company = position.company {
            position.encode(company, into: &writer)
        } else {
            position.encode(into: &writer)
        }
        self.position = position
        encoded = writer.bytes
        isLevel2 = position.company != nil
    }
}
