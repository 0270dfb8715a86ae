import Core
import Game
import PlayerProtocol
import Testing

@testable import Gateway

@Suite struct NewcomerGateTests {
    @Test(arguments: [("create", true), ("quick", true), ("watch", true), ("join", false)])
    func `an overloaded gateway only fills the tables that exist`(type: String, isRefused: Bool) {
        var bench = TableBench()
        bench.table.setLoad(isOverloaded: true, hasHandshakeQueue: false)
        let request = #"{"type":"\#(type)","id":1,"room":"\#(bench.room)","name":"Ana"}"#
        var events = bench.player(request)
        if isRefused {
            #expect(events == [.player(.count(.refusedOverload)), .error(1, .overloaded)])
            bench.table.setLoad(isOverloaded: false, hasHandshakeQueue: false)
            events = bench.player(request)
        }
        #expect(events.contains { if case .to = $0 { true } else { false } })
    }

    private func recordReturns(to gate: inout NewcomerGate, at time: Instant) {
        for number in 0..<NewcomerGate.roomsMin {
            gate.recordReturn(to: RoomCode(number: UInt32(number))!, now: time)
        }
    }

    @Test func `newcomers wait only while returning players queue for handshakes`() {
        var gate = NewcomerGate()
        recordReturns(to: &gate, at: .origin)
        gate.hasHandshakeQueue = true
        #expect(!gate.isClosed(at: .origin))
        recordReturns(to: &gate, at: .origin)
        #expect(gate.isClosed(at: .origin))
        gate.hasHandshakeQueue = false
        #expect(!gate.isClosed(at: .origin))
    }

    @Test func `the same tokens do not keep newcomers out`() {
        var gate = NewcomerGate()
        gate.hasHandshakeQueue = true
        let later = Instant.origin.advanced(by: .seconds(2))
        for time in [.origin, later] { recordReturns(to: &gate, at: time) }
        #expect(!gate.isClosed(at: later))
    }
}
