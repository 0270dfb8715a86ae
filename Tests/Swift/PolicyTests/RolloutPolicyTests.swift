import Testing

@testable import Policy

@Suite struct RolloutPolicyTests {
    private func text(_ section: String) throws -> String {
        String(decoding: try repositoryFile("packaging/examples/policies.yaml"), as: UTF8.self)
            + "\nrollout: {\(section)}\n"
    }

    @Test func `each key of the section is read`() throws {
        let section = """
            version: 1.10, strategy: blue-green, surge: 2, steps: [1%, 0.3], keepOld: 1h, \
            observe: 5m, minRequests: 9, \
            failure: {errors: 3%, responseTime: 1s, factor: 1.5, for: 7s, crashes: 4, then: pause}
            """
        let rollout = try #require(try read(text(section)).rollout)
        #expect(rollout.version == "1.10" && rollout.strategy == .blueGreen && rollout.surge == 2)
        #expect(rollout.steps == [0.01, 0.3, 1] && rollout.requestsMin == 9)
        #expect(rollout.keepOld == .seconds(3_600) && rollout.observe == .seconds(300))
        let tolerance = RolloutPolicy.Tolerance(
            errors: 0.03, responseTime: .seconds(1), factor: 1.5, duration: .seconds(7), crashes: 4,
            reaction: .pause)
        #expect(rollout.tolerance == tolerance)
    }

    @Test(arguments: [
        ("version: ../x", "a version of"), ("strategy: canry", "did you mean canary?"),
        ("steps: [50%, 20%]", "larger than the one before"), ("steps: []", "1 to 20 steps"),
        ("steps: [0%]", "between 1% and 100%"), ("failure: {eror: 1%}", "errors"),
    ])
    func `a mistake is explained`(section: String, part: String) throws {
        let message = try #require(problem(try text(section)))
        #expect(message.contains(part))
    }
}
