import JSON

/// A decision of the scaler, summarized in one line.
struct DecisionLine {
    let text: String

    init(_ value: JSONValue) {
        let count = value["count"]?.int ?? 0
        let action = value["action"]?.string ?? "?"
        let what = action == "none" ? "nothing" : "\(action) \(count)"
        let rule = value["rule"]?.string.map { " by \($0)" } ?? ""
        let age = Quantities.time(seconds: value["age_seconds"]?.int ?? 0)
        text = "\(what)\(rule) \(age) ago (\(value["reason"]?.string ?? "no reason given"))"
    }
}
