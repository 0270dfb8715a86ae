import Core
import JSON
import Link
import Platform
import Policy
import TestSupport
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

    /// m2, whose file has `max: 20` and `policy: a`, and which follows an edit of m1 to `max: 5`.
    private func outdated() -> PolicySharing {
        var sharing = start("max: 20\npolicy: a", hours: -1)
        sharing.adopt(edition("max: 5\npolicy: a", after: 0), at: monday)
        return sharing
    }

    private func edition(_ text: String, after seconds: Int64, follows: Int64? = nil)
        -> PolicyEdition
    {
        let time = edit.stamp.time + seconds * 1_000
        return PolicyEdition(text, node: "m1", file: "p", time: time, follows: follows)
    }

    @Test func `an edit that would undo another one is ignored until it includes that one`() {
        var sharing = outdated()
        #expect(sharing.undone == [])
        sharing.fileChanged(to: "max: 20\npolicy: b", at: monday + .seconds(1))
        #expect(sharing.held?.node == "m1" && sharing.undone == ["max: 5"])
        sharing = start("max: 20\npolicy: b", hours: 1, after: sharing)
        #expect(sharing.held?.node == "m1" && sharing.undone == ["max: 5"])
        sharing.fileChanged(to: "max: 5\npolicy: b", at: monday + .seconds(2))
        #expect(sharing.held?.text == "max: 5\npolicy: b" && sharing.undone == [])
    }

    @Test func `an edit of the same setting undoes nothing by mistake`() {
        var sharing = outdated()
        sharing.fileChanged(to: "max: 7\npolicy: a", at: monday + .seconds(1))
        #expect(sharing.held?.node == "m2" && sharing.undone == [])
    }

    @Test func `an edit during a stop is ignored by the same rule`() {
        let sharing = start("max: 20\npolicy: b", hours: 1, after: outdated())
        #expect(sharing.held?.node == "m1" && sharing.undone == ["max: 5"])
        #expect(start("max: 20\npolicy: b", hours: -2, after: outdated()).undone.count == 2)
    }

    @Test func `an ignored edit is settled by taking it back, and by a later edit elsewhere`() {
        var sharing = outdated()
        sharing.fileChanged(to: "max: 20\npolicy: b", at: monday + .seconds(1))
        var reverted = sharing
        reverted.fileChanged(to: "max: 20\npolicy: a", at: monday + .seconds(2))
        #expect(reverted.undone == [] && reverted.held?.node == "m1")
        sharing.adopt(edition("max: 5\npolicy: c", after: 2), at: monday)
        #expect(sharing.undone == [] && sharing.held?.text == "max: 5\npolicy: c")
    }

    @Test func `an ignored edit stays reported when the same policy gets a new stamp`() {
        var sharing = outdated()
        sharing.fileChanged(to: "max: 20\npolicy: b", at: monday + .seconds(1))
        sharing.adopt(edition("max: 5\npolicy: a", after: 2), at: monday)
        #expect(sharing.undone == ["max: 5"])
        sharing.fileChanged(to: "max: 5\npolicy: b", at: monday + .seconds(3))
        #expect(sharing.held?.text == "max: 5\npolicy: b" && sharing.undone == [])
    }

    @Test func `a copy of the cluster's policy is no new edition`() {
        var sharing = outdated()
        let stamp = sharing.held?.stamp
        sharing.fileChanged(to: "max: 5\npolicy: a", at: monday + .seconds(9))
        #expect(sharing.held?.stamp == stamp && sharing.foreign == nil)
    }

    @Test(arguments: [(0, true), (1_000, false), (nil, false)] as [(Int64?, Bool)])
    func `an edit is reported if a scaler that did not have it replaces it`(
        known: Int64?, isReported: Bool
    ) throws {
        var sharing = outdated()
        sharing.fileChanged(to: "max: 7\npolicy: a", at: monday + .seconds(1))
        let other = edition(
            "max: 5\npolicy: b", after: 2, follows: known.map { edit.stamp.time + $0 })
        sharing.adopt(try #require(PolicyEdition(json: other.json)), at: monday)
        #expect(sharing.held == other && sharing.undone.isEmpty != isReported)
    }

    @Test func `a file with the same content succeeds that of a scaler that is gone`() {
        var sharing = outdated()
        sharing.succeedAuthor()
        #expect(sharing.held?.node == "m1")
        sharing.fileChanged(to: "max: 5\npolicy: a", at: monday + .seconds(9))
        sharing.succeedAuthor()
        #expect(sharing.held?.node == "m2")
        // m1 was only stopped, and was edited meanwhile.
        sharing.adopt(edition("max: 6\npolicy: a", after: 5, follows: edit.stamp.time), at: monday)
        #expect(sharing.held?.node == "m1" && sharing.undone == [])
    }

    /// The examples have the settings of the file that release 0.4.0 has shipped.
    @Test(arguments: ["config/policy.yaml", "packaging/examples/policies.yaml"])
    func `a shipped file is recognised until it is edited`(path: String) throws {
        func isShipped(_ text: String) throws -> Bool {
            DefaultPolicy.isShipped(
                try ScalingPolicy(Array(text.utf8).span, file: "p", hasZones: false) { _ in nil })
        }
        let text = File.content("\(Checkout.root)/\(path)")
        #expect(try isShipped(text) && !isShipped(text.replacing("max: 20", with: "max: 30")))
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
