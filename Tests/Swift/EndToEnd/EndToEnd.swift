import Testing

/// Tests of the real program with processes, sockets and the system's clock. In one process they run
/// one after the other, since they share its ports. `make test` gives each suite a process.
@Suite(.serialized) struct EndToEnd {}

extension Tag {
    /// The test takes seconds.
    @Tag static var slow: Self
}
