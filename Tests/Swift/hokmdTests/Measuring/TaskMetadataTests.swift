import JSON
import Testing

@testable import Monitoring
@testable import hokmd

@Suite struct TaskMetadataTests {
    private func limits(_ text: String) throws -> TaskLimits {
        TaskMetadata.limits(of: try JSONValue.parse(Array(text.utf8)))
    }

    @Test func `a task has its limits in cores and MiB`() throws {
        let small = try limits(#"{"Limits": {"CPU": 0.25, "Memory": 512}}"#)
        #expect(small == TaskLimits(cores: 0.25, memoryBytes: 536_870_912))
        let onlyCPU = try limits(#"{"Limits": {"CPU": 2}}"#)
        #expect(onlyCPU == TaskLimits(cores: 2))
    }

    @Test(arguments: [
        #"{"Containers": [{"Limits": {"CPU": 2, "Memory": 128}}]}"#,
        #"{"Limits": {"CPU": 0, "Memory": 0}}"#, #"{"Limits": {"CPU": -1, "Memory": "much"}}"#,
        #"{"Limits": 1}"#, "[]",
    ])
    func `missing and invalid values give no limit`(text: String) throws {
        #expect(try limits(text) == TaskLimits())
    }

    @Test func `the lowest of all limits counts`() {
        let own = Machine(task: TaskLimits())
        let small = Machine(task: TaskLimits(cores: 0.001, memoryBytes: 1_000))
        #expect(small.cores == 0.001)
        #expect(small.memoryBytes == 1_000)
        let large = Machine(task: TaskLimits(cores: 1e6, memoryBytes: 1e18))
        #expect(large.cores == own.cores)
        #expect(large.memoryBytes == own.memoryBytes)
    }
}
