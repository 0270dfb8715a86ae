import Calls
import Core
import Link
import Testing

@testable import Admin
@testable import Gossip
@testable import Monitoring
@testable import NodeAdmin
@testable import Rooms
@testable import hokmd

@Suite struct StorageCausesTests {
    private var members = [member("s1", disk: 0), member("b1", disk: 1)]
    private var rooms: StorageStatus? = StorageStatus()
    private let b1 = NodeID(name: "b1")

    private static func member(_ name: String, _ status: MemberStatus = .alive, disk: UInt64)
        -> ClusterMember
    {
        var metadata = Metadata(modes: .all, capacity: 1, zone: "", version: Hokmd.version)
        (metadata.state, metadata.disk) = (.ready, disk)
        return ClusterMember(
            Member(
                name: name, address: Address(ipv4: 0x7F00_0001, port: 7946),
                incarnation: Incarnation(instance: 1), status: status, metadata: metadata))
    }

    private var snapshot: ClusterSnapshot {
        var snapshot = ClusterSnapshot(cluster: "c", own: members[0], members: members)
        snapshot.names = [NodeID(name: "auto-1"): "auto-1"]
        return snapshot
    }

    private var summaries: [String: String?] {
        let causes = StorageCauses(snapshot: snapshot, rooms: rooms).all
        return Dictionary(uniqueKeysWithValues: causes.map { ($0.alarm.name, $0.alarm.summary) })
    }

    @Test func `a broken room raises an alarm that names the rule`() {
        var totals = RoomsTotals(capacity: 1)
        #expect(totals.brokenRoomCause(on: "s1")?.alarm.name == nil)
        (totals.counters[.roomsBroken], totals.brokenRule) = (2, "a card has one holder")
        let alarm = totals.brokenRoomCause(on: "s1")?.alarm
        #expect(alarm?.name == "invariant_broken")
        #expect(
            alarm?.summary
                == "A bug has ended 2 rooms on s1. The broken rule: a card has one holder.")
    }

    @Test mutating func `rooms are not stored if the cluster has a store that does not answer`() {
        rooms?.isStalled = true
        #expect(summaries == [:])
        rooms?.replicas = [b1]
        #expect(summaries == ["rooms_not_stored": "No disk stores the rooms of s1."])
        rooms?.isStalled = false
        #expect(summaries == [:])
    }

    @Test mutating func `a server is awaited only while stored rooms wait, and can be named then`()
        throws
    {
        let server = NodeID(name: "auto-1")
        rooms?.unprovenServers = [server]
        #expect(summaries == [:])
        rooms?.heldRooms = 3
        let text = "3 stored rooms cannot continue on s1 yet, because auto-1 may still run."
        #expect(summaries == ["rooms_not_restored": text])
        #expect(throws: AdminRefusal.self) { try NameList(["auto-1"]).ids(in: snapshot) }
        #expect(try NameList(["auto-1"]).ids(in: snapshot, or: [server]) == [server])
    }

    @Test mutating func `another node shows the advice of an alarm once`() throws {
        rooms?.isLeaseOver = true
        let own = try #require(
            StorageCauses(snapshot: snapshot, rooms: rooms).all.first
        ).alarm
        let sent = Alarm(own.name, own.severity, own.text)
        let shown = AlarmCause(sent, on: "s1").alarm
        #expect(shown.name == "lease_over" && shown.todo == own.todo)
        #expect(shown.summary == own.summary.map { "s1: \($0)" })
    }
}
