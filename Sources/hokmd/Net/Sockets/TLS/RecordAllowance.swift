internal import Core

/// Limits the TLS records that cost the server time but carry little or no data: empty, tiny and
/// padded ones, alerts and key updates. The limits of messages do not see them.
///
/// Each received byte adds to a debt. Decrypted data and the passing time reduce it.
struct RecordAllowance {
    private let debtBytesMax: Int64
    /// The change of the debt since the last `settle`.
    private var unsettledBytes = 0
    private var bucket = LeakyBucket()

    /// Time pays 8 KiB a second: 400 records of one byte, or 8 key updates.
    private static let nanosecondsPerByte: Int64 = 1_000_000_000 / 8_192
    /// A record has up to 29 bytes besides its data, so one with 15 bytes of data pays for itself.
    private static let bytesPaidPerDataByte = 3
    /// A key update derives three keys, which takes as long as decrypting dozens of short records.
    private static let controlRecordBytes = 1_024

    static let error = TLSError.connection("too many records with little or no data")

    init(debtBytesMax: Int) { self.debtBytesMax = Int64(debtBytesMax) }

    mutating func countReceived(bytes: Int) { unsettledBytes += bytes }

    mutating func countData(bytes: Int) { unsettledBytes -= bytes * Self.bytesPaidPerDataByte }

    /// Counts a record or message that has no data for the application.
    mutating func countControl() { unsettledBytes += Self.controlRecordBytes }

    /// Call this when all complete records of a read are counted. Ordinary reads need no clock.
    ///
    /// - Returns: whether the peer is within the limit.
    mutating func settle(now: @autoclosure () -> Instant) -> Bool {
        let change = Int64(exchange(&unsettledBytes, with: 0)) * Self.nanosecondsPerByte
        guard change > 0 else {
            bucket.refund(.nanoseconds(-change))
            return true
        }
        let now = now()
        bucket.add(.nanoseconds(change), at: now)
        return bucket.debt(at: now).nanoseconds / Self.nanosecondsPerByte <= debtBytesMax
    }
}
