import Testing
import YAML

@testable import Provisioners
@testable import Scaler

@Suite struct DockerSettingsTests {
    private func settings(_ keys: String) throws -> DockerSettings {
        let node = try YAMLNode.parse("{type: docker, \(keys)}", file: "p")
        return try DockerSettings(#require(node))
    }

    @Test(arguments: [
        ("hokmd:1.2.3", true), ("localhost:5000/a/hokmd:1.2.3", true),
        ("localhost:5000/hokmd", false),
        ("hokmd:latest", false), ("hokmd:1.2", false), ("hokmd:1.2.3@sha256:00", false),
    ])
    func `only a tag that is a version allows a rollback`(image: String, isVersion: Bool) throws {
        #expect(
            try ProvisionerPlan.docker(settings("image: '\(image)'")).scalerSettings.choosesVersion
                == isVersion)
    }

    @Test(arguments: ["a b", "hokmd:", ":1", "a@", "a@b:1@c", ""])
    func `a malformed image is refused`(image: String) {
        #expect(throws: YAMLError.self) { try settings("image: '\(image)'") }
    }

    @Test(arguments: [
        ("host: 'https://me:password@a'", "expected http://HOST"),
        ("caFile: /ca", "need a host that begins with https://"),
        ("host: 'https://a', keyFile: /k", "keyFile needs certFile"),
        ("pull: always", "missing or never"), ("scope: a/b", "a name of letters"),
        ("aliases: [a]", "aliases need a network"), ("volumes: [/a]", "VOLUME:/TARGET"),
        ("volumes: ['./a:/b']", "VOLUME:/TARGET"), ("volume: a", "did you mean volumes?"),
        ("environment: {HOKMD_NAME: a}", "the scaler sets HOKMD_NAME"),
        ("flags: [--mode=all]", "the scaler sets --mode"),
        ("labels: {hokmd.scope: a}", "the scaler sets the labels"),
        ("memory: 512", "such as 512m"), ("memory: 99999999999999g", "such as 512m"),
        ("cpus: 0", "is not between"), ("rotateLogs: 10m", "true or false"),
    ])
    func `invalid settings are refused with the reason`(keys: String, reason: String) throws {
        let error = try #require(throws: YAMLError.self) { try settings("image: hokmd, \(keys)") }
        #expect(error.reason.contains(reason) && !error.reason.contains("password"))
    }

    @Test func `the engine is that of the policy, of DOCKER_HOST, or the local one`() throws {
        func address(_ keys: String, _ variables: [String: String]) throws -> String {
            try settings("image: hokmd\(keys)").endpoint { variables[$0] }.description
        }
        #expect(try address("", [:]) == "unix:///var/run/docker.sock")
        #expect(try address("", ["DOCKER_HOST": "tcp://proxy:2375"]) == "http://proxy:2375")
        #expect(try address(", host: 'tcp://a:1'", ["DOCKER_HOST": "unix:///b"]) == "http://a:1")
        #expect(try address(", host: 'tcp://a:1', caFile: /ca", [:]) == "https://a:1")
        for variables in [
            ["DOCKER_HOST": "ssh://a"], ["DOCKER_HOST": "tcp://a:1", "DOCKER_TLS_VERIFY": "1"],
        ] {
            #expect(throws: ProvisionerError.self) { try address("", variables) }
        }
    }
}
