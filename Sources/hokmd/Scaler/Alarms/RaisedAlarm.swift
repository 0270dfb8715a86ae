package import Policy

/// A raised alarm with its text.
package struct RaisedAlarm: Equatable, Sendable {
    package var alarm: ScalerAlarm
    /// When this scaler first saw the cause.
    package var since: Moment
    /// One or two sentences with numbers.
    package var text: String
}
