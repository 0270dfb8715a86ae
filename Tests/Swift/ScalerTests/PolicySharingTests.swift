import Core
import JSON
import Link
import Policy
import Testing

@testable import Scaler

@Suite struct PolicySharingTests {
    private let edit = PolicyEdition("edited", node: "m1", file: "p", time: monday.milliseconds)

    /// The scaler m2, whose file was written so many hours after `edit`.
    private func start(
        _ text: String, hours: Int64, isShipped: Bool = false, after former: PolicySharing? = nil,
        wasMember: Bool = false
    ) -> PolicySharing {
        let file = PolicySharing.OwnFile(
            node: "m2", path: "p", text: text, since: edit.stamp.time + hours * 3_600_000,
            isShipped: isShipped)
        return PolicySharing(file, stored: former?.record, wasMember: wasMember)
    }

    private func following(_ text: String, hours: Int64, isShipped: Bool = false) -> PolicySharing {
        var sharing = start(text, hours: hours, isShipped: isShipped)
        #expect(sharing.held == nil && sharing.observe([edit.stamp], at: monday) == edit.stamp)
        sharing.adopt(edit, at: monday)
        return sharing
    }

    @Test(arguments: [(-1, false), (1, true)] as [(Int64, Bool)])
    func `an older or shipped file never decides, also without the author`(
        hours: Int64, isShipped: Bool
    ) {
        var sharing = following("own", hours: hours, isShipped: isShipped)
        #expect(sharing.observe([], at: monday + .seconds(3_600)) == nil)
        #expect(sharing.foreign == edit && sharing.held == edit)
        #expect(start("own", hours: 5, after: sharing, wasMember: true).foreign == edit)
    }

    @Test func `a newer file of a new node decides only when all holders are gone`() {
        var sharing = following("deployed", hours: 1)
        _ = sharing.observe([edit.stamp], at: monday + .seconds(100))
        _ = sharing.observe([], at: monday + .seconds(130))
        #expect(sharing.foreign == edit && sharing.held == nil)
        _ = sharing.observe([], at: monday + .seconds(131))
        sharing.offerOwnFile()
        #expect(sharing.edition == nil)
        #expect(sharing.observe([edit.stamp], at: monday + .seconds(200)) == edit.stamp)
    }

    @Test func `an edit wins although the clock is behind`() throws {
        var sharing = following("own", hours: -1)
        sharing.fileChanged(to: "own", at: monday)
        #expect(sharing.foreign == edit)
        sharing.fileChanged(to: "new", at: monday - .seconds(86_400))
        #expect(try #require(sharing.held).stamp > edit.stamp && sharing.foreign == nil)
        sharing.adopt(edit, at: monday)
        #expect(sharing.held?.node == "m2")
    }

    @Test func `an edit during a stop counts unless the file is older than the edition`() {
        let former = following("own", hours: -1)
        #expect(start("new", hours: 1, after: former).held?.text == "new")
        #expect(start("new", hours: -2, after: former).foreign == edit)
    }

    @Test func `a single scaler follows an older file that replaces its own`() {
        let former = start("own", hours: 1, wasMember: true)
        #expect(former.held?.text == "own")
        #expect(start("older", hours: -1, after: former).edition == nil)
    }

    @Test func `the shared text has the same meaning, without comments and provisioner`() throws {
        func read(_ text: String) throws -> ScalingPolicy {
            try ScalingPolicy(Array(text.utf8).span, file: "p", hasZones: false, zone: { _ in nil })
        }
        let shipped = String(decoding: DefaultPolicy.bytes, as: UTF8.self)
        let text = try read(shipped).sharedText
        #expect(try read(text).sharedText == text && read(text).limits == read(shipped).limits)
        #expect(text.contains("free: max(20%, 60)") && !text.contains("provisioner"))
        let other = "# a note\r\n" + shipped.replacing("{type: process}", with: "{type: systemd}")
        #expect(try read(other).sharedText == text)
    }
}
