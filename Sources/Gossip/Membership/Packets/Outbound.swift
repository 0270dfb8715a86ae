public import Core

/// The destination of the bytes that `pollSend` returns.
public enum Outbound: Equatable, Sendable {
    case datagram(to: Address)
    /// A request by stream (TCP): connect, send the frame, wait for one frame, close. The driver
    /// MUST report the result of each request exactly once, at the latest after `timeout`:
    /// `receive(reply:)` or `requestFailed`.
    case request(id: UInt32, to: Address, timeout: Duration)
}
