import HTTPClient
import JSON
import Monitoring
import NIOCore
import NIOPosix

/// Reads the limits of this process's ECS task from the task metadata endpoint, version 4.
enum TaskMetadata {
    /// ECS sets this variable in each container.
    private static let variable = "ECS_CONTAINER_METADATA_URI_V4"
    /// The start waits for the answer. The agent runs on the same machine, and needs milliseconds.
    private static let timeMax = TimeAmount.seconds(1)
    /// The answer has a few KB for each container of the task.
    private static let bytesMax = 1 << 20

    /// Outside ECS, this sends no request and returns no limits.
    static func fetchLimits() async -> Result<TaskLimits, Failure> {
        guard let url = EnvironmentVariables.value(variable) else { return .success(TaskLimits()) }
        guard let endpoint = HTTPEndpoint(url) else { return failure("\(variable) is not a URL") }
        let client = HTTPClient(endpoint, on: NIOSingletons.posixEventLoopGroup.next())
        let request = HTTPClient.Request("GET", "/task", responseBytesMax: bytesMax)
        do {
            let response = try await client.response(to: request, until: .now() + timeMax)
            guard response.isSuccess else { return failure("the status is \(response.status)") }
            guard let task = try? JSONValue.parse(response.body) else {
                return failure("the response is not JSON")
            }
            return .success(limits(of: task))
        } catch {
            return failure(error.description)
        }
    }

    /// The task's `CPU` is in cores and its `Memory` in MiB. On EC2 either may be missing or 0.
    ///
    /// The containers' `Limits` don't count: their `CPU` is only a weight, and their own control
    /// groups show their `Memory`.
    static func limits(of task: JSONValue) -> TaskLimits {
        func limit(_ name: String) -> Double? {
            guard let value = task["Limits"]?[name]?.double, value > 0 else { return nil }
            return value
        }
        return TaskLimits(cores: limit("CPU"), memoryBytes: limit("Memory").map { $0 * 1_048_576 })
    }

    private static func failure(_ reason: String) -> Result<TaskLimits, Failure> {
        .failure(Failure(.unavailable, "the metadata of the ECS task: \(reason)"))
    }
}
