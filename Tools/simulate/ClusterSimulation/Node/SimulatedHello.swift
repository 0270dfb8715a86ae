internal import Core
internal import Link

/// The first frame on a simulated link: the fields of `Hello` that `LinkRegistry` uses.
struct SimulatedHello {
    var purpose: LinkPurpose
    var instance: UInt64
    var view: UInt64
    var protocols = ProtocolRange.ours

    init(purpose: LinkPurpose, instance: UInt64, view: UInt64, protocols: ProtocolRange) {
        self.protocols = protocols
        self.purpose = purpose
        self.instance = instance
        self.view = view
    }

    init?(_ frame: [UInt8]) {
        var reader = WireReader(frame.span.bytes)
        do throws(WireError) {
            guard try reader.byte() == 0 else { return nil }
            purpose = LinkPurpose(rawValue: try reader.byte())
            instance = try reader.varint()
            view = try reader.varint()
            if reader.remaining > 0 {
                protocols = ProtocolRange(try reader.fixed()...reader.fixed())
            }
        } catch { return nil }
    }

    var bytes: [UInt8] {
        var writer = WireWriter(reserving: 24)
        writer.byte(0)
        writer.byte(purpose.rawValue)
        writer.varint(instance)
        writer.varint(view)
        if protocols != .ours {
            writer.fixed(protocols.oldest)
            writer.fixed(protocols.newest)
        }
        return writer.bytes
    }
}
