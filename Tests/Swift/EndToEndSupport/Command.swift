/// Runs a command of `hokmd` to its end.
func hokmd(
    _ arguments: [String], environment: [String] = []
) async throws -> (ending: ServerProcess.Ending, output: String, errors: [String]) {
    let process = try await ServerProcess.spawn(arguments, environment: environment)
    let ending = try await process.ended()
    return (ending, try await process.allOutput(), try await process.remainingErrors())
}
