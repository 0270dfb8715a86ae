package import Calls

/// Returns a part of the rooms that a node has in the files of release 0.3.0, to the store's primary.
package struct GetFormerRooms: AdminCall {
    package struct Answer: CallAnswer, Codable {
        /// In URL-safe base64; empty after the last part.
        var bytes: String
        /// The IDs of the other nodes that have had a `results.db`.
        var peers: [String]
    }

    package static let topic: UInt8? = 26
    package static var fields: [CallField<Self>] { [.init("offset", \.offset, in: 0...Int.max)] }

    var offset = 0

    package init() {}
}

/// Asks the store's primary to import the encoded rows of a node's former files.
package struct AdoptRows: BinaryCall {
    package static let topic: UInt8? = 253

    package var bytes: [UInt8] = []

    package init() {}
}
