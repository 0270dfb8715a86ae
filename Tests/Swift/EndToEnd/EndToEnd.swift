import Testing

/// Tests of the real program with processes, sockets and the system's clock. In one process they run
/// one after the other, since they share its ports. `make check` gives each suite a process.
@Suite(.serialized) struct EndToEnd {}
