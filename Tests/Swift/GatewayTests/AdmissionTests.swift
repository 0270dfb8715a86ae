import Core
import Testing

@testable import Gateway

@Suite struct AdmissionTests {
    private func origin(_ address: String, countsLoopback: Bool = false) throws -> Admission.Origin?
    {
        var limits = GatewayLimits()
        limits.countsLoopback = countsLoopback
        let parsed = try #require(Address(host: address, port: 1))
        return Admission.origin(of: parsed, limits: limits)
    }

    @Test func `an IPv6 address counts by its 64-bit prefix, and a mapped IPv4 address as IPv4`()
        throws
    {
        #expect(try origin("2001:db8::1") == origin("2001:db8::ffff:2"))
        #expect(try origin("2001:db8:0:1::1") != origin("2001:db8::1"))
        #expect(try origin("::ffff:192.0.2.7") == origin("192.0.2.7"))
        #expect(try origin("192.0.2.7") != origin("192.0.2.8"))
    }

    @Test(arguments: ["127.0.0.1", "::1", "::ffff:127.0.0.1"])
    func `loopback addresses count only if the limits include them`(address: String) throws {
        #expect(try origin(address) == nil)
        #expect(try origin(address, countsLoopback: true) != nil)
    }

    @Test func `the subnets of an IPv6 site share four times the limit`() throws {
        var limits = GatewayLimits()
        limits.connectionsPerAddressMax = 1
        let admission = Admission(limits: limits)
        let subnets = try ["0", "1", "ff00", "ffff", "2"].map { try origin("2001:db8:7:\($0)::1") }
        #expect(subnets.prefix(4).allSatisfy { admission.admit($0) == .admitted })
        #expect(admission.admit(subnets[4]) == .refused(.site))
        #expect(admission.admit(try origin("2001:db8:6::1")) == .admitted)
        admission.ended(subnets[0], decision: .admitted)
        #expect(admission.admit(subnets[4]) == .admitted)
    }

    @Test func `connections above a limit are refused until others end`() throws {
        var limits = GatewayLimits()
        limits.connectionsMax = 3
        limits.connectionsPerAddressMax = 2
        limits.refusalsMax = 1
        let admission = Admission(limits: limits)
        let one = try origin("192.0.2.1")
        let other = try origin("192.0.2.2")

        #expect(admission.admit(one) == .admitted)
        #expect(admission.admit(one) == .admitted)
        #expect(admission.admit(one) == .refused(.address))
        #expect(!admission.hasTooManyRefused)
        #expect(admission.admit(other) == .admitted)
        #expect(admission.admit(other) == .refused(.connections))
        #expect(admission.hasTooManyRefused)
        admission.ended(one, decision: .refused(.address))
        #expect(!admission.hasTooManyRefused)
        admission.ended(one, decision: .admitted)
        #expect(admission.admit(one) == .admitted)
        #expect(admission.connections == 3)
    }
}
