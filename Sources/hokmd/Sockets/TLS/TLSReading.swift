/// The result of decrypting a record.
package enum TLSReading: Equatable {
    case read
    case wantsInput
    /// The peer sent close_notify, or its transport has ended.
    case ended
    case failed(TLSError)
}
