internal import Game
internal import NIOCore
internal import NIOHTTP1
package import PlayerProtocol

/// A request about a match that has ended, from the holder of its `ReplayKey`.
package struct ReplayRequest: Equatable, Sendable {
    package enum Answer: Sendable {
        case record([UInt8])
        case reported
        case notFound
        case unavailable
    }

    package let key: String
    /// Nil if the request is for the record.
    package let complaint: Complaint?

    static let path = "/v1/replays/"

    /// Nil unless it is `GET KEY`, or `POST KEY/report?seat=N&reason=R`.
    ///
    /// - Parameter path: begins with `Self.path`.
    init?(_ head: HTTPRequestHead, path: String) {
        let parts = path.dropFirst(Self.path.count).split(separator: "/")
        guard let first = parts.first else { return nil }
        key = String(first)
        if head.method == .GET, parts.count == 1 {
            complaint = nil
            return
        }
        guard head.method == .POST, parts.dropFirst() == ["report"],
            let number = Routes.parameter("seat", in: head.uri).flatMap({ Int($0) }),
            let seat = Seat(number), let name = Routes.parameter("reason", in: head.uri),
            let reason = Complaint.Reason(rawValue: String(name))
        else { return nil }
        complaint = Complaint(about: .seat(seat), reason: reason)
    }
}

extension ReplayRequest.Answer {
    var response: HTTPResponse {
        let noStore = HTTPResponse.Header("Cache-Control", "no-store")
        switch self {
        case .record(let file):
            let type = HTTPResponse.Header("Content-Type", "application/json")
            return HTTPResponse(.ok, headers: [type, noStore], body: ByteBuffer(bytes: file))
        case .reported: return HTTPResponse(.ok, text: "reported", headers: [noStore])
        case .notFound: return HTTPResponse(.notFound, text: "not found", headers: [noStore])
        case .unavailable: return HTTPResponse(.unavailable, text: "try again", headers: [noStore])
        }
    }
}
