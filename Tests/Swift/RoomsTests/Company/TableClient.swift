import Game
import JSON
import PlayerProtocol
import RoomMessages
import Testing

/// A client with its gateway's session. It builds its picture of the table from messages alone.
final class TableClient {
    let session: SessionID
    let profile: ClientProfile
    var isIn = false
    var wantsToLeave = false
    var refusal: ErrorCode?
    var closeCode: CloseCode?
    /// The seat of the latest `attached` frame, which a gateway names in a rejoin.
    var attachedSeat: Seat?
    var inputCount: UInt64 = 0
    var unanswered: RoomInput?
    var reply = JSONValue.null
    private(set) var seat: Seat?
    private(set) var token: String?
    private(set) var version: UInt64 = 0
    private(set) var messages: [JSONValue] = []
    private(set) var seats: [JSONValue] = []
    private(set) var state = JSONValue.null
    private(set) var cards: Set<String> = []

    init(session: SessionID, profile: ClientProfile) {
        self.session = session
        self.profile = profile
    }

    func events(_ type: String) -> [JSONValue] {
        messages.filter { $0["type"] == "events" }.flatMap(\.events).filter {
            $0["type"]?.string == type
        }
    }

    func latest(_ type: String) -> JSONValue? { messages.last { $0["type"]?.string == type } }

    var names: [String] { seats.map { $0["bot"] == true ? "bot" : $0["name"]?.string ?? "-" } }

    /// Continues with the picture of an earlier connection.
    func inherit(from earlier: TableClient) {
        (seats, state, cards) = (earlier.seats, earlier.state, earlier.cards)
    }

    @discardableResult
    func receive(_ bytes: [UInt8]) -> JSONValue {
        let message = try! JSONValue.parse(bytes)
        messages.append(message)
        let type = message["type"]?.string
        if type == "joined" || type == "seat" {
            seat = message["seat"]?.int.flatMap { Seat($0) }
            token = message["token"]?.string
            if seat == nil { cards = [] }
        }
        guard type == "joined" || type == "events" else { return message }
        let next = UInt64(message["version"]!.int!)
        if type == "events" {
            #expect(state["match"] == nil ? next > version : next == version + 1)
        }
        version = next
        if let fresh = message["state"], !fresh.isNull {
            state = fresh
            seats = fresh["seats"]!.array!
            cards = Set(fresh["cards"]!.array!.compactMap(\.string))
        }
        for event in message.events { apply(event) }
        return message
    }

    private func apply(_ event: JSONValue) {
        let index = event["seat"]?.int ?? 0
        switch event["type"]?.string {
        case "seated":
            seats[index] = ["name": event["name"]!, "bot": event["bot"]!, "online": true]
            seats[index]["picture"] = event["picture"] ?? JSONValue.null
            seats[index]["stand_in"] = false
            seats[index]["open"] = event["bot"]
        case "left": seats[index] = .null
        case "presence":
            for field in event.members!.dropFirst(2) { seats[index][field.key] = field.value }
        case "moved": seats = event["seats"]!.array!.map { seats[$0.int!] }
        case "host": state["host"] = event["seat"]
        case "ready": state["ready"] = event["seats"]
        case "paused": state["paused"] = event["paused"]
        case "rematch":
            state["match"] = event["match"]
            state["ready"] = []
        case "options":
            state["options"] = event["options"]
            seats = Array((seats + [.null, .null]).prefix(event["options"]!["players"]!.int!))
        case "cards": cards = Set(event["cards"]!.array!.compactMap(\.string))
        case "played": cards.remove(event["card"]!.string!)
        case "hand", "match": cards = []
        default: break
        }
    }
}
