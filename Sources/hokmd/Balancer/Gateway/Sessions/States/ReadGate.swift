/// Pauses and resumes the reading of a client's socket, with one effect for each change.
struct ReadGate {
    private var isPaused = false

    mutating func pause(effects: inout [SessionEffect]) {
        guard !isPaused else { return }
        isPaused = true
        effects.append(.pauseReading)
    }

    mutating func resume(effects: inout [SessionEffect]) {
        guard isPaused else { return }
        isPaused = false
        effects.append(.resumeReading)
    }
}
