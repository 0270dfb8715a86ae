import Testing

@testable import Provisioners
@testable import Scaler

@Suite struct InstanceTests {
    @Test(
        arguments: [
            ("auto-7", 7), ("auto-", nil), ("auto-07", nil), ("auto-7x", nil), ("server-7", nil),
            ("auto-99999999999999999999", nil), ("auto-\u{661}", nil),
        ] as [(String, UInt64?)])
    func `only names that a scaler gave have a number`(name: String, serial: UInt64?) {
        #expect(InstanceID(name).serial(prefix: "auto-") == serial)
    }
}
