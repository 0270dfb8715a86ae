/// The reason why a key operation did not start.
public enum KeyRefusal: Error, Equatable {
    /// This node is already running another key operation.
    case busy
    /// This node can't carry out the order itself.
    case refused(KeyAnswer.Outcome)
}
