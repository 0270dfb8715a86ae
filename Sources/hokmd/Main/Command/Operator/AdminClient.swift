import Admin
import AdminRoutes
import Calls
import Glibc
import HTTPClient
import JSON
import NIOCore
import NIOPosix
import NodeAdmin

/// A blocking HTTP client for a node's admin port. It opens a new connection for each request.
///
/// A port that listens beyond loopback speaks TLS, also to clients on its own machine. The client
/// does not verify the certificate, which is issued for the players' host name. So it sends the
/// token to loopback only.
struct AdminClient {
    let address: HostPort
    /// The admin port's token, if it requires one.
    let token: String?

    /// The admin port itself answers within 30 s.
    private static let timeMax = TimeAmount.seconds(35)

    private static let readiness = "/readyz"

    /// The status of the node at this configuration's admin port; nil if none answers.
    static func status(of settings: Settings) -> StatusReport? {
        settings.admin.port == 0 ? nil : try? owner(of: settings).ask(GetStatus())
    }

    /// A client for the user who may read the node's token file, with a token for operators if there is one.
    static func owner(of settings: Settings) -> AdminClient {
        let tokens = settings.adminTokenFile.flatMap { try? TokenFile(path: $0.text) }
        let caller = EnvironmentVariables.value("SUDO_USER")
        let line = tokens.map { tokens in
            let lines = tokens.lines.filter { $0.owner.role == .operate }
            return lines.first { $0.owner.name == caller } ?? lines.first ?? tokens.lineForReading
        }
        return AdminClient(address: settings.admin, token: line?.bearer)
    }

    /// Sends a call and returns its answer. Throws a `Failure` if it is refused.
    @discardableResult
    func ask<Call: RoutedCall>(_ call: Call) throws(Failure) -> Call.Answer {
        try send(call).decoded()
    }

    /// Sends a call and returns the JSON response.
    ///
    /// - Parameter name: the operator's name, for the audit log.
    func send(_ call: some RoutedCall, by name: String? = nil) throws(Failure) -> Report {
        try report(of: try request(call, by: name))
    }

    /// Sends a call whose response is CSV.
    func text(of call: some RoutedCall) throws(Failure) -> String {
        let answer = try request(call, by: nil)
        guard answer.status == 200 else {
            _ = try report(of: answer)
            throw notAnAdminPort
        }
        return answer.text
    }

    /// The reason why the node can't do its work or does not answer; nil if it is ready.
    func notReadyReason() -> String? {
        let answer: HTTPClient.Response
        do throws(Failure) {
            answer = try request("GET", Self.readiness)
        } catch { return error.reason }
        let line = String(decoding: answer.body.prefix { $0 != 0x0A }, as: UTF8.self)
        switch (answer.status, line) {
        case (200, "ready"): return nil
        case (503, _): return line
        default: return notAnAdminPort.reason
        }
    }

    /// A JSON response, as the node sent it.
    struct Report {
        var value: JSONValue
        var text: String

        func decoded<Answer: CallAnswer>(as type: Answer.Type = Answer.self) throws(Failure)
            -> Answer
        {
            do {
                return try Answer(reply: CallReply(Array(text.utf8)))
            } catch {
                throw Failure(
                    .failed,
                    "this version cannot read the node's answer: \(error); use --json or the node's own hokmd"
                )
            }
        }
    }

    private func report(of answer: HTTPClient.Response) throws(Failure) -> Report {
        guard let value = try? JSONValue.parse(answer.body) else { throw notAnAdminPort }
        guard answer.status == 200 else {
            guard let reason = try? ErrorReport(json: answer.body).reason else {
                throw notAnAdminPort
            }
            let isOld = answer.status == 404 && reason == "no such path"
            let needsSudo = answer.status == 401 && token == nil && PackageService.isInstalled
            throw Failure(
                .failed,
                isOld
                    ? "the node at \(address.text) is too old for this command"
                    : reason + (needsSudo ? "; use sudo, or --admin-token-file" : ""))
        }
        var text = answer.text
        while text.hasSuffix("\n") { text.removeLast() }
        return Report(value: value, text: text)
    }

    private var notAnAdminPort: Failure {
        Failure(.unavailable, "the server at \(address.text) is not a hokmd admin port")
    }

    private func request<Call: RoutedCall>(_ call: Call, by name: String?) throws(Failure)
        -> HTTPClient.Response
    {
        try request(
            Call.route.method.rawValue, call.requestTarget, body: call.requestBody(by: name))
    }

    private func request(_ method: String, _ path: String, body: [UInt8] = []) throws(Failure)
        -> HTTPClient.Response
    {
        guard token == nil || Loopback.includes(address.local.host) else {
            throw Failure(
                .badUsage, "the token would cross the network in the clear to \(address.text)")
        }
        let credentials = token.map { [("Authorization", "Bearer \($0)")] } ?? []
        let request = HTTPClient.Request(
            method, path, headers: [("Host", address.text)] + credentials, body: body)
        if !address.isWildcard {
            do {
                return try send(request, isTLS: false)
            } catch {
                // A TLS port does not understand a plain HTTP request and closes the connection.
                guard error.kind == .unanswered else { throw failure(error) }
            }
        }
        guard Loopback.includes(address.local.host) || path == Self.readiness else {
            throw Failure(
                .unavailable,
                "\(address.text) closed the connection: an admin port beyond loopback speaks TLS; "
                    + "run the command on that machine, or use curl with the token")
        }
        do {
            return try send(request, isTLS: true)
        } catch {
            guard ![.unusable, .notConnected].contains(error.kind) else { throw failure(error) }
            throw Failure(
                .unavailable,
                "\(address.text) does not answer like an admin port that speaks TLS: \(error)")
        }
    }

    private func send(_ request: HTTPClient.Request, isTLS: Bool) throws(HTTPClient.Fault)
        -> HTTPClient.Response
    {
        let client = HTTPClient(
            HTTPEndpoint(host: address.local.host, port: address.port, isTLS: isTLS),
            tls: .unverified,
            on: NIOSingletons.posixEventLoopGroup.next())
        do {
            return try client.send(request, until: .now() + Self.timeMax).wait()
        } catch { throw HTTPClient.Fault(.invalid, error) }
    }

    private func failure(_ fault: HTTPClient.Fault) -> Failure {
        switch fault.kind {
        case .unusable: Failure(.failed, fault.description)
        case .notConnected:
            Failure(.unavailable, "no daemon at \(address.text): \(fault.description.lowercased())")
        case .timedOut, .unanswered, .noHandshake:
            Failure(.unavailable, "the daemon at \(address.text) does not answer: \(fault)")
        case .interrupted, .invalid: notAnAdminPort
        }
    }
}
