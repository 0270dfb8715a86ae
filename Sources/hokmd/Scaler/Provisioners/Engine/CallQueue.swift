internal import Synchronization

/// Runs a provisioner's calls one after the other, in the order of their arrival.
final class CallQueue: Sendable {
    private let last = Mutex<Task<Void, Never>?>(nil)

    func run<Value: Sendable>(
        _ body: @escaping @Sendable () async throws(ProvisionerError) -> Value
    ) async throws(ProvisionerError) -> Value {
        let task = last.withLock { last in
            let task = Task { [previous = last] () -> Result<Value, ProvisionerError> in
                await previous?.value
                do throws(ProvisionerError) { return .success(try await body()) } catch {
                    return .failure(error)
                }
            }
            last = Task { _ = await task.value }
            return task
        }
        return try await withTaskCancellationHandler(
            operation: { await task.value }, onCancel: { task.cancel() }
        ).get()
    }
}
