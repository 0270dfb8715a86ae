internal import Calls

/// The answer to `/v1/keys`: the cluster's keys by their ids. It never contains a key itself.
package struct KeysReport: CallAnswer, Codable {
    package struct Key: Codable, Sendable {
        /// Eight hexadecimal digits.
        package var id: String
        /// Whether packets are encrypted with this key.
        package var primary: Bool
    }

    /// A removed key that is still accepted for seat tokens made with it.
    package struct RetiredKey: Codable, Sendable {
        package var id: String
        /// When the last of these tokens expires.
        package var expires: String
    }

    package var keys: [Key]
    package var retired: [RetiredKey]?
    /// The members whose key file can't be written and lacks the active key.
    package var unsaved: [String]?
}
