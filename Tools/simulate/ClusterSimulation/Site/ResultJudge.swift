internal import Game
internal import JSON

/// Checks the results that players and the site receive.
protocol ResultJudge: AnyObject {
    /// Called with each result that leaves the cluster.
    var inspect: (JSONValue) -> Void { get set }
    /// Describes an end that a player saw and the site has not got; nil if there is none.
    var missingResult: String? { get }

    func expect(_ condition: Bool, of match: String, _ text: @autoclosure () -> String)
    func isExcused(_ match: String) -> Bool
    func hasResult(_ id: String) -> Bool
    /// Whether the cluster may have deleted the match's result for space.
    func mayBePruned(_ id: String) -> Bool

    /// Handles the first answer to an order.
    func answered(_ id: String, room: RoomCode)
    /// Handles any message to a player of this room.
    func received(_ message: JSONValue, in room: String?, id: String?)
    /// Handles a result in a webhook or in the answer to a request.
    func reported(_ result: JSONValue)
    func posted(_ body: [UInt8], id: String, isTaken: Bool)
}
