package import Calls
internal import Core
internal import Game
internal import JSON
internal import PlayerProtocol
internal import URLs

/// A call that the admin port offers.
package protocol RoutedCall: AdminCall {
    static var route: AdminRoute { get }
    /// For how long other requests get the same response.
    var reuse: AdminRoute.Reuse { get }
    /// Takes the body of a PUT request.
    mutating func readDocument(_ body: [UInt8]) throws(AdminRefusal)
}

/// Where the admin port offers a call, and to whom.
package struct AdminRoute: Sendable {
    package enum Method: String, Sendable {
        case get = "GET"
        case post = "POST"
        case put = "PUT"
        case delete = "DELETE"
    }

    /// Who may send the call, besides the role `operate`.
    package enum Access: Sendable {
        /// The role `look`, and every user of the machine if the port has no tokens.
        case everyReader
        /// The role `look`. A room's code would let other users of the machine in at its table.
        case look
        case site
        case operateOnly
    }

    package enum Reuse: Sendable {
        case never
        /// For a second, except as the first request of a connection. Dashboards keep their
        /// connections. Commands and scripts connect for each request, and act on the present state.
        case forDashboards
        case always(seconds: Int)
    }

    package var method: Method
    /// A part in braces, as in `/v1/rooms/{code}`, is the field of that name.
    package let path: String
    /// The path split around its field; nil if it has none.
    package let pathField: (before: Substring, name: String, after: Substring)?
    package var access: Access
    /// The name of an action in the audit log; nil for a call that is not recorded.
    package var action: String?
    /// Whether the action also goes into the cluster's timeline, which the role `look` reads.
    package var isInTimeline: Bool
    package var contentType = "application/json"
    /// Whether the port adds the member `operator`, which describes the request's token.
    package var showsOperator = false

    package init(
        _ method: Method, _ path: String, access: Access, action: String? = nil,
        isInTimeline: Bool = false
    ) {
        self.method = method
        self.path = path
        let parts = path.split(omittingEmptySubsequences: false) { $0 == "{" || $0 == "}" }
        pathField = parts.count == 3 ? (parts[0], String(parts[1]), parts[2]) : nil
        self.access = access
        self.action = action
        self.isInTimeline = isInTimeline
    }

    package static func report(_ path: String, access: Access = .everyReader) -> Self {
        Self(.get, path, access: access)
    }

    package static func action(_ path: String, _ name: String, access: Access = .operateOnly)
        -> Self
    {
        Self(.post, path, access: access, action: name, isInTimeline: true)
    }

    package func with(_ change: (inout Self) -> Void) -> Self {
        var route = self
        change(&route)
        return route
    }
}

extension RoutedCall {
    package var reuse: AdminRoute.Reuse { .never }

    package mutating func readDocument(_ body: [UInt8]) throws(AdminRefusal) {}

    /// The path and the query of the call's request.
    package var requestTarget: String {
        let route = Self.route
        var texts = texts
        var target = route.path
        if let (before, name, after) = route.pathField {
            target = before + PercentEncoding.encode(texts.removeValue(forKey: name) ?? "") + after
        }
        guard route.method == .get, !texts.isEmpty else { return target }
        let query = texts.sorted { $0.key < $1.key }.map { "\($0)=\(PercentEncoding.encode($1))" }
        return "\(target)?\(query.joined(separator: "&"))"
    }

    /// The body of the call's request.
    ///
    /// - Parameter name: the name that the operator claims to have.
    package func requestBody(by name: String?) -> [UInt8] {
        guard Self.route.method == .post else { return [] }
        let members = Self.fields.map { field in
            let value = field.text(self).map {
                field.shape == .flag ? JSONValue.bool(true) : .string($0)
            }
            return JSONValue.Member(field.name, value ?? .null)
        }
        return JSONValue.object(members + [.init("by", name.map { .string($0) } ?? .null)]).bytes
    }

    /// The call's fields in the audit log; nil if it is not recorded.
    package var auditFields: [(key: String, value: String)]? {
        guard var action = Self.route.action else { return nil }
        var details: [(key: String, value: String)] = []
        for field in Self.fields {
            guard let text = field.text(self) else { continue }
            switch field.audit {
            case .omitted: break
            case .named where field.shape == .flag: action += " --\(field.name)"
            case .named: details.append((field.name, text))
            case .subject: details.append(("subject", text))
            case .hashedSubject:
                details.append(
                    ("subject", "blake2b:" + ShortHash.bytes(of: Array(text.utf8)).hexText))
            }
        }
        return [("action", action)] + details
    }
}

extension CallField {
    /// A field with one line of visible text.
    package static func line(
        _ name: String, _ property: WritableKeyPath<Call, some CallValue>,
        bytesMax: Int = AdminLimits.parameterBytesMax
    ) -> Self {
        Self(name, property, mustBe: "1 to \(bytesMax) bytes of visible text, without a line break")
        {
            $0.utf8.count <= bytesMax && PlayerText.isVisible($0)
                && $0.unicodeScalars.allSatisfy { $0.properties.generalCategory != .control }
        }
    }
}
