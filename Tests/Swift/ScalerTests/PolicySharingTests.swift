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

    /// The scaler m2.
    private func start(_ text: String, isShipped: Bool = false, after former: PolicySharing? = nil)
        -> PolicySharing
    {
        var sharing = PolicySharing(
            .init(node: "m2", path: "p", text: text, isShipped: isShipped), stored: former?.record)
        sharing.run(beside: [nil], for: 0)
        return sharing
    }

    private func following(_ text: String, isShipped: Bool = false) -> PolicySharing {
        var sharing = start(text, isShipped: isShipped)
        #expect(sharing.edition == nil && sharing.observe([edit.stamp]) == edit.stamp)
        sharing.adopt(edit)
        return sharing
    }

    @Test
    func `a new node follows the cluster, and reports its file unless that is the shipped one`() {
        for isShipped in [false, true] {
            var sharing = following("own", isShipped: isShipped)
            sharing.run(
                beside: [PolicyFileReport(digest: edit.stamp.digest, isIgnored: false)], for: 3_600)
            #expect(sharing.foreign == edit && sharing.isIgnored != isShipped)
            let restarted = start("own", isShipped: isShipped, after: sharing)
            #expect(restarted.foreign == edit && restarted.isIgnored != isShipped)
        }
    }

    @Test func `a file that all scalers have decides`() {
        var sharing = following("deployed")
        sharing.run(beside: [sharing.report, nil], for: 100)
        #expect(sharing.foreign == edit, "a scaler of release 0.5.0 reports no file")
        sharing.run(beside: [sharing.report, sharing.report], for: 29)
        #expect(sharing.foreign == edit)
        sharing.run(beside: [sharing.report, sharing.report], for: 30)
        #expect(sharing.edition?.text == "deployed" && !sharing.isIgnored)
    }

    @Test func `an outdated file does not decide when the edited scaler is gone`() {
        var sharing = outdated()
        sharing.run(beside: [], for: 3_600)
        #expect(sharing.edition?.node == "m1" && !sharing.isIgnored)
    }

    @Test func `an edit wins although the clock is behind`() throws {
        var sharing = following("own")
        sharing.fileChanged(to: "own", at: monday)
        #expect(sharing.foreign == edit)
        sharing.fileChanged(to: "new", at: monday - .seconds(86_400))
        #expect(try #require(sharing.edition).stamp > edit.stamp && sharing.foreign == nil)
        sharing.adopt(edit)
        #expect(sharing.edition?.node == "m2")
    }

    @Test func `an edit during a stop counts`() {
        #expect(start("new", after: following("own")).edition?.text == "new")
    }

    @Test func `a scaler without a record sees that its deciding file has changed`() {
        var sharing = start("max: 15")
        sharing.adopt(PolicyEdition("max: 5", node: "m2", file: "p", time: edit.stamp.time))
        sharing.run(beside: [nil], for: 0)
        #expect(sharing.edition?.text == "max: 15")
    }

    /// m2, whose file has `max: 20` and `policy: a`, and which follows an edit of m1 to `max: 5`.
    private func outdated() -> PolicySharing {
        var sharing = start("max: 20\npolicy: a")
        sharing.adopt(edition("max: 20\npolicy: a", after: -1))
        sharing.adopt(edition("max: 5\npolicy: a", after: 0))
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
        #expect(sharing.edition?.node == "m1" && sharing.undone == ["max: 5"])
        sharing = start("max: 20\npolicy: b", after: sharing)
        #expect(sharing.edition?.node == "m1" && sharing.undone == ["max: 5"])
        sharing.fileChanged(to: "max: 5\npolicy: b", at: monday + .seconds(2))
        #expect(sharing.edition?.text == "max: 5\npolicy: b" && sharing.undone == [])
    }

    @Test func `an edit of the same setting undoes nothing by mistake`() {
        var sharing = outdated()
        sharing.fileChanged(to: "max: 7\npolicy: a", at: monday + .seconds(1))
        #expect(sharing.edition?.node == "m2" && sharing.undone == [])
    }

    @Test func `an edit during a stop is ignored by the same rule`() {
        let sharing = start("max: 20\npolicy: b", after: outdated())
        #expect(sharing.edition?.node == "m1" && sharing.undone == ["max: 5"])
    }

    @Test func `an ignored edit is settled by taking it back, and by a later edit elsewhere`() {
        var sharing = outdated()
        sharing.fileChanged(to: "max: 20\npolicy: b", at: monday + .seconds(1))
        var reverted = sharing
        reverted.fileChanged(to: "max: 20\npolicy: a", at: monday + .seconds(2))
        #expect(reverted.undone == [] && reverted.edition?.node == "m1")
        sharing.adopt(edition("max: 5\npolicy: c", after: 2))
        #expect(sharing.undone == [] && sharing.edition?.text == "max: 5\npolicy: c")
    }

    @Test func `an ignored edit stays reported when the same policy gets a new stamp`() {
        var sharing = outdated()
        sharing.fileChanged(to: "max: 20\npolicy: b", at: monday + .seconds(1))
        sharing.adopt(edition("max: 5\npolicy: a", after: 2))
        #expect(sharing.undone == ["max: 5"])
        sharing.fileChanged(to: "max: 5\npolicy: b", at: monday + .seconds(3))
        #expect(sharing.edition?.text == "max: 5\npolicy: b" && sharing.undone == [])
    }

    @Test func `a copy of the cluster's policy is no new edition`() {
        var sharing = outdated()
        let stamp = sharing.edition?.stamp
        sharing.fileChanged(to: "max: 5\npolicy: a", at: monday + .seconds(9))
        #expect(sharing.edition?.stamp == stamp && sharing.foreign == nil)
    }

    @Test(arguments: [(0, true), (1_000, false), (nil, false)] as [(Int64?, Bool)])
    func `an edit is reported if a scaler that did not have it replaces it`(
        known: Int64?, isReported: Bool
    ) throws {
        var sharing = outdated()
        sharing.fileChanged(to: "max: 7\npolicy: a", at: monday + .seconds(1))
        let other = edition(
            "max: 5\npolicy: b", after: 2, follows: known.map { edit.stamp.time + $0 })
        sharing.adopt(try #require(PolicyEdition(json: other.json)))
        #expect(sharing.edition == other && sharing.isIgnored == isReported)
    }

    @Test func `a file with the same content succeeds that of a scaler that is gone`() {
        var sharing = outdated()
        sharing.update(beside: [], isAuthorGone: true, isActing: true, at: monday)
        #expect(sharing.edition?.node == "m1")
        sharing.fileChanged(to: "max: 5\npolicy: a", at: monday + .seconds(9))
        sharing.update(beside: [], isAuthorGone: true, isActing: true, at: monday)
        #expect(sharing.edition?.node == "m2")
        // m1 was only stopped, and was edited meanwhile.
        sharing.adopt(edition("max: 6\npolicy: a", after: 5, follows: edit.stamp.time))
        #expect(sharing.edition?.node == "m1" && sharing.undone == [])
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
        #expect(text.contains("max(20%, 60)") && !text.contains("provisioner"))
        let other = "# a note\r\n" + shipped.replacing("{type: process}", with: "{type: systemd}")
        #expect(try read(other).sharedText == text)
    }
}

extension PolicySharing {
    fileprivate mutating func run(beside others: [PolicyFileReport?], for seconds: Int) {
        for time in [monday, monday + .seconds(seconds)] {
            update(beside: others, isAuthorGone: false, isActing: false, at: time)
        }
    }
}
