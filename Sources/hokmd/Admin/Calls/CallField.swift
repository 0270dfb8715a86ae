internal import YAML

/// One field of a call: its name, its property, and the values that it accepts.
package struct CallField<Call> {
    /// The field's type in a JSON body.
    package enum Shape {
        case text, flag
        /// A text, or an integer that stands for its digits.
        case userID
    }

    package enum Presence {
        case optional, required
        /// A body must have the member, but it may be null.
        case nullable
    }

    /// How the audit log records the field. A field is left out unless it declares otherwise, so
    /// that no secret gets there by mistake.
    package enum Audit {
        case omitted
        /// Under its own name. A flag is added to the action's name instead, as in `keys remove --now`.
        case named
        /// As what the action applies to.
        case subject
        /// The same as a hash, since no erasure of a user can change the audit log.
        case hashedSubject
    }

    package let name: String
    package var shape: Shape
    package var presence = Presence.optional
    package var audit = Audit.omitted
    /// Whether a query has the value as an HTML form writes it: it may be empty, and `+` is a space.
    /// Otherwise an empty parameter counts as missing, and `+` stays, because times contain it.
    package var isFormValue = false
    /// Nil if the call has no value for the field.
    package let text: (Call) -> String?
    private let form: String
    private let assign: (String, inout Call) -> Bool

    /// - Parameter form: completes the sentence "NAME must be …" for a value that is refused.
    package init<Value: CallValue>(
        _ name: String, _ property: WritableKeyPath<Call, Value>, mustBe form: String = Value.form,
        where accepts: @escaping (String) -> Bool = { _ in true }
    ) {
        self.name = name
        self.form = form
        shape = Value.self == Bool.self ? .flag : .text
        text = { $0[keyPath: property].fieldText }
        assign = { text, call in
            guard accepts(text), let value = Value(fieldText: text) else { return false }
            call[keyPath: property] = value
            return true
        }
    }

    package init(_ name: String, _ property: WritableKeyPath<Call, Int>, in range: ClosedRange<Int>)
    {
        self.init(name, property, mustBe: "from \(range.lowerBound) to \(range.upperBound)") {
            Int($0).map(range.contains) ?? false
        }
    }

    func read(_ text: String, into call: inout Call) throws(AdminRefusal) {
        guard assign(text, &call) else {
            throw .invalid("\(name) must be \(form), not \(quoted(text))")
        }
    }

    package var required: Self { with { $0.presence = .required } }
    package var formValue: Self { with { $0.isFormValue = true } }
    package func audited(_ audit: Audit) -> Self { with { $0.audit = audit } }

    package func with(_ change: (inout Self) -> Void) -> Self {
        var field = self
        change(&field)
        return field
    }
}

/// The value of a call's field, which travels as a text.
package protocol CallValue {
    /// Completes the sentence "NAME must be …".
    static var form: String { get }
    init?(fieldText: String)
    /// Nil if the field is left out.
    var fieldText: String? { get }
}

extension String: CallValue {
    package static var form: String { "a text" }
    package init(fieldText: String) { self = fieldText }
    package var fieldText: String? { self }
}

extension Bool: CallValue {
    package static var form: String { "true or false" }
    package init?(fieldText: String) { self.init(fieldText) }
    package var fieldText: String? { self ? "true" : nil }
}

extension CallValue where Self: FixedWidthInteger {
    package static var form: String { "a whole number" }
    package init?(fieldText: String) { self.init(fieldText) }
    package var fieldText: String? { description }
}

extension Int: CallValue {}
extension Int64: CallValue {}
extension UInt64: CallValue {}

extension CallValue where Self: RawRepresentable<String> & CaseIterable {
    package static var form: String { "one of " + allCases.map(\.rawValue).joined(separator: ", ") }
    package init?(fieldText: String) { self.init(rawValue: fieldText) }
    package var fieldText: String? { rawValue }
}

extension Optional: CallValue where Wrapped: CallValue {
    package static var form: String { Wrapped.form }

    package init?(fieldText: String) {
        guard let value = Wrapped(fieldText: fieldText) else { return nil }
        self = .some(value)
    }

    package var fieldText: String? { flatMap(\.fieldText) }
}
