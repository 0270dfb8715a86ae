/// One result of `hokmd check` about the configuration or the machine.
struct CheckFinding: Equatable {
    enum Outcome: String {
        case ok
        /// A node starts, but may not behave as its operator expects.
        case warning
        /// A node does not start, or would not work reliably.
        case error

        var style: TextStyle {
            switch self {
            case .ok: .good
            case .warning: .warning
            case .error: .bad
            }
        }
    }

    /// One or two words: `key file`, `port players`.
    let subject: String
    let outcome: Outcome
    let text: String

    init(_ subject: String, _ outcome: Outcome, _ text: String) {
        self.subject = subject
        self.outcome = outcome
        self.text = text
    }

    /// An error if `check` throws; otherwise `ok`, with the text that it returns.
    static func of(_ subject: String, check: () throws -> String) -> CheckFinding {
        do { return CheckFinding(subject, .ok, try check()) } catch {
            return CheckFinding(subject, .error, Failure.reason(of: error))
        }
    }
}
