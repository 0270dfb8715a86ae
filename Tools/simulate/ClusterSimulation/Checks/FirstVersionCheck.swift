internal import Link
internal import PlayerProtocol
internal import Rooms

/// Finds the frames on which a server with only version 1 of the link protocol closes the link.
///
/// It does not use the product's `isOfLevel1`, so that it finds mistakes there too.
enum FirstVersionCheck {
    static func unreadableFrame(in message: ServerLinkMessage) -> GatewayFrame? {
        guard case .sessions(let batch) = message else { return nil }
        return batch.frames.first { !isReadable($0) }
    }

    private static func isReadable(_ frame: GatewayFrame) -> Bool {
        switch frame {
        case .attach(_, _, _, _, let profile): profile.level == 1
        case .input(_, _, _, _, .house), .input(_, _, _, _, .table): false
        default: true
        }
    }
}
