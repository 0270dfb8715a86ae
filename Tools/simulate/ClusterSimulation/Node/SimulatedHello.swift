internal import Core
internal import Link

/// The first frame on a simulated link: the fields of `Hello` that `LinkRegistry` uses.
struct SimulatedHello {
    var purpose: LinkPurpose
    var instance: UInt64
    var view: UInt64
}

extension SimulatedHello {
    init?(_ frame: [UInt8]) {
        var reader = WireReader(frame.span.bytes)
        do throws(WireError) {
            guard try reader.byte() == 0 else { return nil }
            purpose = LinkPurpose(rawValue: try reader.byte())
            instance = try reader.varint()
            view = try reader.varint()
        } catch { return nil }
    }

    var bytes: [UInt8] {
        var writer = WireWriter(reserving: 24)
        writer.byte(0)
        writer.byte(purpose.rawValue)
        writer.varint(instance)
        writer.varint(view)
        return writer.bytes
    }
}
