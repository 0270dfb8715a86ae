internal import AdminRoutes
internal import Calls
internal import Gateway
internal import JSON
internal import Text
internal import URLs

/// Finds the call that a request names, and reads its fields.
struct AdminRouter: Sendable {
    struct Entry: Sendable {
        let route: AdminRoute
        let type: any RoutedCall.Type
    }

    /// A call with what else its request has.
    struct Parsed: Sendable {
        var call: any RoutedCall
        /// The name that the client gave itself.
        var claimed: String?
        /// The first few query parameters that have no effect: unknown ones, and repeats.
        var ignored: [String]
    }

    /// The members that the body of every action may have.
    private struct Sender: AdminCall {
        static var fields: [CallField<Self>] {
            [.line("by", \.name, bytesMax: AdminLimits.nameBytesMax)]
        }

        var name: String?
    }

    /// The longest paths are first, so that `/v1/matches/{id}` does not take `/v1/matches/{id}/record`.
    private let entries: [Entry]

    init(_ calls: [any RoutedCall.Type]) {
        entries = calls.map { Entry(route: $0.route, type: $0) }
            .sorted { $0.route.path.count > $1.route.path.count }
    }

    /// The calls of this path, one for each method.
    func entries(at path: String) -> [Entry] {
        let first = entries.first {
            $0.route.path == path || Self.value(in: path, of: $0.route) != nil
        }
        return entries.filter { $0.route.path == first?.route.path }
    }

    /// What stands in place of the route's field; nil if the route has none, or another path.
    private static func value(in path: String, of route: AdminRoute) -> Substring? {
        guard let (before, _, after) = route.pathField, path.hasPrefix(before) else { return nil }
        let rest = path.dropFirst(before.count)
        let value = rest.dropLast(after.count)
        return rest.hasSuffix(after) && (after.isEmpty || !value.contains("/")) ? value : nil
    }

    static func parse<Call: RoutedCall>(_ request: AdminRequest, as type: Call.Type)
        throws(AdminRefusal) -> Parsed
    {
        let route = Call.route
        let fields = Call.fields.filter { $0.name != route.pathField?.name }
        var texts: [String: String] = [:]
        var claimed: String?
        switch route.method {
        case .get: texts = try self.texts(of: fields, inQueryOf: request)
        case .post:
            let body = try object(in: request.body)
            texts = try self.texts(of: fields, in: body)
            claimed = try Sender(texts: self.texts(of: Sender.fields, in: body)).name
        case .put, .delete: break
        }
        if let name = route.pathField?.name {
            texts[name] = value(in: request.path, of: route).map(PercentEncoding.decode)
        }
        var call = try Call(texts: texts)
        if route.method == .put { try call.readDocument(request.body) }
        let read = route.method == .get ? fields.map(\.name) : []
        return Parsed(call: call, claimed: claimed, ignored: request.parameters(besides: read))
    }

    private static func texts<Call>(of fields: [CallField<Call>], inQueryOf request: AdminRequest)
        throws(AdminRefusal) -> [String: String]
    {
        var texts: [String: String] = [:]
        for field in fields {
            guard let text = request.parameter(field.name, plusIsSpace: field.isFormValue),
                field.isFormValue || !text.isEmpty
            else { continue }
            guard text.utf8.count <= AdminLimits.parameterBytesMax else {
                throw .invalid(
                    "\(field.name) may have at most \(AdminLimits.parameterBytesMax) bytes")
            }
            texts[field.name] = text
        }
        return texts
    }

    /// An empty body means `{}`.
    private static func object(in body: [UInt8]) throws(AdminRefusal) -> JSONValue {
        guard !body.isEmpty else { return .object([]) }
        let value: JSONValue
        do { value = try JSONValue(written: body, depthMax: 4) } catch {
            throw .invalid(error.sentence)
        }
        guard value.members != nil else { throw .invalid("the body must be an object") }
        return value
    }

    private static func texts<Call>(of fields: [CallField<Call>], in body: JSONValue)
        throws(AdminRefusal) -> [String: String]
    {
        var texts: [String: String] = [:]
        for field in fields {
            guard let value = body[field.name] else {
                if field.presence == .nullable {
                    throw .invalid("needs \"\(field.name)\", or null")
                }
                continue
            }
            guard !value.isNull else { continue }
            let (text, form): (String?, String) =
                switch field.shape {
                case .text: (value.string, "text")
                case .flag: (value.bool?.description, "true or false")
                case .userID: (value.userID, "the ID of a user")
                }
            guard let text, !text.isEmpty else {
                throw .invalid("\"\(field.name)\" must be \(form)")
            }
            texts[field.name] = text
        }
        return texts
    }
}
