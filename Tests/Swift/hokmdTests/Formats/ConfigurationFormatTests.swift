import ClusterConfiguration
import Platform
import TestSupport
import Testing

@testable import hokmd

/// The files of a state directory that hold a cluster's options.
@Suite struct ConfigurationFormatTests {
    private static let words = SettingKey(.players, "word-filter")

    private func golden() throws -> [UInt8] {
        try File.read("\(Checkout.fixtures)/Formats/configuration-1", bytesMax: 4_096)
    }

    @Test func `a stored configuration of format 1 is in force, and is written as it was`() throws {
        let stored = try #require(StoredConfiguration(bytes: golden()))
        #expect(try stored.bytes == golden())
        let machine = ConfigurationMachine(
            name: "m1", role: Settings().role, rules: VersionCheck(), stored: stored,
            files: LocalFiles(), now: .origin)
        let values = try #require(machine.status.version).values
        #expect(values[SettingKey(.rooms, "bot-think")] == .text("3s"))
        #expect(values[Self.words]?.digest.flatMap { machine.contents[$0] } == Array("fool\n".utf8))
    }

    @Test func `a later format is told from a damaged file`() throws {
        let later = Array(#"{"format":2}"#.utf8)
        let cut = Array(try golden().dropLast(9))
        #expect(StoredConfiguration(bytes: later) == nil && StoredConfiguration.isNewer(later))
        #expect(StoredConfiguration(bytes: cut) == nil && !StoredConfiguration.isNewer(cut))
    }

    @Test func `the options that a balancer of release 0.6.0 has followed are read`() throws {
        func file(format: Int) -> [UInt8] {
            let text = """
                {"format":\(format),"groups":{"word-filter":{"content":{"files":{"word-filter":\
                "Zm9vbAo="},"options":{"word-filter":""}},"owner":{"disk":7,"node":"other"},\
                "version":1800000000}}}
                """
            return Array(text.utf8)
        }
        let followed = try #require(LegacyOptions(bytes: file(format: 1))).followed(by: Settings())
        let digest = try #require(followed.values[Self.words]?.digest)
        #expect(followed.contents[digest] == Array("fool\n".utf8))
        #expect(LegacyOptions(bytes: file(format: 2)) == nil)
    }
}
