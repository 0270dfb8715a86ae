import Core
import TestSupport
import Testing

@testable import Gossip
@testable import Keys
@testable import Platform

@Suite struct ViewCodecTests {
    private let view = View(
        number: 9, lineage: GossipLimits.lineageMin + 5,
        servers: [
            View.Server(
                id: NodeID(rawValue: 3), instance: 7, zone: "b", weight: 20, state: .draining),
            View.Server(id: NodeID(rawValue: 1), instance: 8, zone: "", weight: 1, state: .serving),
        ],
        voters: Voters([VoterID(node: NodeID(rawValue: 1), disk: 4)]))

    private let store = StoreView(
        replicas: [
            .init(node: NodeID(rawValue: 3), instance: 7, state: .current),
            .init(node: NodeID(rawValue: 1), instance: 8, state: .restarted),
            .init(node: NodeID(rawValue: 2), instance: 300, state: .founding),
        ], minimum: 2, departed: [.init(node: NodeID(rawValue: 5), instance: 6)])

    private func withStore(_ store: StoreView) -> View {
        View(
            number: 9, lineage: view.lineage, servers: view.servers, voters: view.voters,
            store: store)
    }

    private var record: Promises {
        let ballot = Ballot(round: 3, proposer: NodeID(rawValue: 1))
        let next = View(number: 10, lineage: view.lineage, servers: [], voters: view.voters)
        return Promises(
            disk: 4, view: view,
            voter: Voter(
                number: 10, promised: ballot, accepted: Accepted(ballot: ballot, view: next)))
    }

    @Test func `a voter's stored record is read back unchanged`() throws {
        #expect(try Promises(decoding: record.encode()) == record)
        let empty = Promises(disk: 1)
        #expect(try Promises(decoding: empty.encode()) == empty)
    }

    /// The file of format 5 has the same view as that of format 4, and a list that is no longer used.
    @Test(arguments: [(4, 4), (5, 4), (6, 6)])
    func `a view with a store keeps its format`(stored: Int, written: Int) throws {
        var store = store
        if stored == 6 { store.cordoned = [NodeID(rawValue: 7)] }
        (store.serverChanges, store.stopping) = ([4, 8], [NodeID(rawValue: 3)])
        #expect(try decoded(golden(stored)) == withStore(store))
        #expect(try encoded(withStore(store)) == golden(written))
    }

    @Test(arguments: [UInt8(1), 3])
    func `a store in a phase of release 0.4.0 is in use`(phase: UInt8) throws {
        var bytes = encoded(withStore(store))
        // Two empty lists follow the phase.
        bytes[bytes.count - 3] = phase
        #expect(try decoded(bytes) == withStore(store))
    }

    private func golden(_ format: Int) throws -> [UInt8] {
        try File.read("\(Checkout.fixtures)/Formats/view-\(format)", bytesMax: 1_024)
    }

    private func encoded(_ view: View) -> [UInt8] {
        var writer = WireWriter()
        view.encode(into: &writer)
        return writer.bytes
    }

    private func decoded(_ bytes: [UInt8]) throws -> View {
        var reader = WireReader(bytes.span.bytes)
        return try View(from: &reader)
    }

    @Test func `a malformed store or request is refused`() {
        let stores = [
            StoreView(minimum: 0), StoreView(minimum: 3),
            StoreView(replicas: [store.replicas[0], store.replicas[0]]),
            StoreView(departed: store.departed + store.departed),
        ]
        let empty = ReplicaRequest(view: 9, replicas: [], minimum: 1)
        for body in stores.map({ ViewMessage.Body.chosen(withStore($0)) }) + [
            .change(.replicas(empty))
        ] {
            let bytes = ViewMessage(lineage: view.lineage, body).encode()
            #expect(throws: WireError.self) { try ViewMessage(decoding: bytes.span.bytes) }
        }
    }

    @Test func `a damaged or cut record is never read as another`() {
        let bytes = record.encode()
        for index in bytes.indices {
            var damaged = bytes
            damaged[index] ^= 1
            #expect(throws: WireError.self) { try Promises(decoding: damaged) }
            #expect(throws: WireError.self) { try Promises(decoding: Array(bytes[..<index])) }
        }
    }

    @Test func `a number that can't be increased is refused`() throws {
        let last = View(number: .max, lineage: view.lineage, servers: [], voters: view.voters)
        let ballot = Ballot(round: .max, proposer: NodeID(rawValue: 1))
        for body in [ViewMessage.Body.chosen(last), .prepare(ballot, view)] {
            let bytes = ViewMessage(lineage: view.lineage, body).encode()
            #expect(throws: WireError.badValue) { try ViewMessage(decoding: bytes.span.bytes) }
        }
        var keyring = Keyring(primary: Key(bytes: [UInt8](repeating: 1, count: 32))!)
        keyring = Keyring(primary: keyring.primary, generation: .max)
        #expect(keyring.generation < .max)
    }

    @Test func `a message comes back as it was sent, and damage never traps`() throws {
        let ballot = Ballot(round: 3, proposer: NodeID(rawValue: 1))
        let bodies: [ViewMessage.Body] = [
            .have(4), .chosen(view), .prepare(ballot, view),
            .promise(number: 9, ballot, accepted: Accepted(ballot: ballot, view: view)),
            .accept(ballot, view), .accepted(number: 9, ballot),
            .outbid(number: 9, ballot, by: ballot), .disagree(number: 9, ballot),
            .recover(lineage: 1 << 40, after: 9, absent: view.servers.map(\.id)),
            .recoveryAnswer(lineage: 1 << 40, agrees: true),
            .chosen(withStore(store)), .ended(store.departed),
            .cordon(CordonRequest(view: 9, servers: view.servers.map(\.id))),
            .change(.replicas(ReplicaRequest(view: 9, replicas: store.replicas, minimum: 2))),
            .prepareChange(ballot, withStore(store), .recovery(view: 8, lost: view.nodes)),
        ]
        var random = Randomness(seed: 3)
        for body in bodies {
            let message = ViewMessage(lineage: view.lineage, body)
            let bytes = message.encode()
            #expect(try ViewMessage(decoding: bytes.span.bytes) == message)
            for index in bytes.indices {
                let cut = Array(bytes[..<index])
                #expect(throws: WireError.self) { try ViewMessage(decoding: cut.span.bytes) }
            }
            for _ in 0..<3_000 {
                var damaged = bytes
                let index = damaged.indices.randomElement(using: &random) ?? 0
                damaged[index] = .random(in: 0...255, using: &random)
                _ = try? ViewMessage(decoding: damaged.span.bytes)
            }
        }
    }
}
