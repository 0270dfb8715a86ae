import JSON

/// The public result of the moves between a deal and the first card.
struct HandOpening: Equatable {
    var trump: RefereeSuit?
    var call: RefereeCall?
    var isRedealt = false
    /// The cards that are left for drawing.
    var stock = 0
    /// The number of moves so far. Naming a suit does not count.
    var ply = 0
}

extension HandOpening {
    /// Reads the `state` of a `joined`.
    init(state: JSONValue) {
        self.init(
            trump: state.suit("trump"), call: state.call("no_trump"),
            isRedealt: state["redealt"] == true, stock: state.number("stock") ?? 0,
            ply: state.number("ply") ?? 0)
    }
}
