internal import JSON

// The entries that users pay for the matches of pools (docs/decisions/store.md#entries).
extension SiteEntry {
    /// The row of a paid entry that can't be used any more. Like a pruned result, it only keeps an ID used.
    ///
    /// - Parameter match: the ID of the match that has used it; nil if the site has withdrawn it.
    package init(closing id: String, match: String?, time: UInt64) {
        self.init(
            key: Self.key(ofPaidEntry: id), event: .matchEnded, webhookID: match ?? "", room: nil,
            digest: 0, fingerprint: 1, time: time, ref: [], data: [])
        isDelivered = true
    }

    package static func key(ofPaidEntry id: String) -> String { "/entry/" + id }

    /// The match in the row of a paid entry.
    package var paidMatch: String? { webhookID.isEmpty ? nil : webhookID }

    /// Whether this is the order of a pool's table. Its data is the match as JSON.
    package var isPoolOrder: Bool { isOrder && digest == 0 }

    /// The entries that this order uses.
    package var paidEntries: [String] {
        guard isPoolOrder, let seats = try? JSONValue.parse(data)["seats"]?.array else { return [] }
        return seats.compactMap { $0["entry"]?.string }
    }
}
