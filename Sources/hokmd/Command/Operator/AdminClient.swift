import Admin
import Glibc
import JSON
import Link
import Platform
import Sockets

/// A blocking HTTP client for a node's admin port. It opens a new connection for each request.
///
/// A port that listens beyond loopback speaks TLS, also to clients on its own machine. The client
/// does not verify the certificate, which is issued for the players' host name. So it sends the
/// token to loopback only.
struct AdminClient {
    let address: HostPort
    /// The admin port's token, if it requires one.
    let token: String?

    /// The timeout in seconds for connecting, for sending and for each read. The admin port itself
    /// answers within 30.
    private static let secondsMax = 35
    /// The largest response in bytes. The longest list of rooms has 3 MB.
    private static let bytesMax = 16 << 20

    struct Answer: Equatable {
        var status: Int
        var body: [UInt8]
    }

    /// Sends a GET request and returns the JSON response. Throws a `Failure` for any status but
    /// 200.
    func get(_ target: String) throws(Failure) -> Report {
        try report(of: try request("GET", target, body: nil))
    }

    /// - Parameter query: the parameters, with their question mark.
    func get(_ path: AdminPath, _ query: String = "") throws(Failure) -> Report {
        try get(path.rawValue + query)
    }

    /// Sends a GET request whose response is plain text or CSV.
    func getText(_ path: AdminPath) throws(Failure) -> String {
        let answer = try request("GET", path.rawValue, body: nil)
        guard answer.status == 200 else {
            _ = try report(of: answer)
            throw notAnAdminPort
        }
        return String(decoding: answer.body, as: UTF8.self)
    }

    /// The reason why the node can't do its work; nil if it is ready.
    func notReadyReason() throws(Failure) -> String? {
        let answer = try request("GET", AdminPath.readiness.rawValue, body: nil)
        let line = String(decoding: answer.body.prefix { $0 != 0x0A }, as: UTF8.self)
        switch (answer.status, line) {
        case (200, "ready"): return nil
        case (503, _): return line
        default: throw notAnAdminPort
        }
    }

    /// Sends a POST request and returns the JSON response.
    func post(_ path: String, _ body: JSONValue) throws(Failure) -> Report {
        try report(of: try request("POST", path, body: body.bytes))
    }

    /// A JSON response, as the node sent it.
    struct Report {
        var value: JSONValue
        var text: String

        func decoded<Content: Decodable>(as type: Content.Type = Content.self) throws(Failure)
            -> Content
        {
            do throws(ReportError) {
                return try Content(json: Array(text.utf8))
            } catch {
                throw Failure(
                    .failed,
                    "this version cannot read the node's answer: \(error); use --json or the node's own hokmd"
                )
            }
        }
    }

    private func report(of answer: Answer) throws(Failure) -> Report {
        guard let value = try? JSONValue.parse(answer.body) else { throw notAnAdminPort }
        guard answer.status == 200 else {
            guard let reason = try? ErrorReport(json: answer.body).reason else {
                throw notAnAdminPort
            }
            let isOld = answer.status == 404 && reason == "no such path"
            throw Failure(
                .failed, isOld ? "the node at \(address.text) is too old for this command" : reason)
        }
        var text = String(decoding: answer.body, as: UTF8.self)
        while text.hasSuffix("\n") { text.removeLast() }
        return Report(value: value, text: text)
    }

    private var notAnAdminPort: Failure {
        Failure(.unavailable, "the server at \(address.text) is not a hokmd admin port")
    }

    private func request(_ method: String, _ path: String, body: [UInt8]?) throws(Failure) -> Answer
    {
        guard token == nil || Loopback.includes(host) else {
            throw Failure(
                .badUsage, "the token would cross the network in the clear to \(address.text)")
        }
        var request = "\(method) \(path) HTTP/1.1\r\nHost: \(address.text)\r\nConnection: close\r\n"
        if let token { request += "Authorization: Bearer \(token)\r\n" }
        if let body {
            request += "Content-Type: application/json\r\nContent-Length: \(body.count)\r\n"
        }
        let message = Array((request + "\r\n").utf8) + (body ?? [])
        var bytes = isWildcard ? [] : try exchange(message)
        // A TLS port does not understand a plain HTTP request and closes the connection.
        if bytes.isEmpty {
            guard Loopback.includes(host) || path == AdminPath.readiness.rawValue else {
                throw Failure(
                    .unavailable,
                    "\(address.text) closed the connection: an admin port beyond loopback speaks TLS; "
                        + "run the command on that machine, or use curl with the token")
            }
            bytes = try exchangeOverTLS(message)
        }
        guard let answer = Self.answer(in: bytes) else { throw notAnAdminPort }
        return answer
    }

    /// The host to connect to. A node that listens on all addresses is reached through loopback;
    /// a port on `[::]` also accepts IPv4.
    private var host: String { isWildcard ? "127.0.0.1" : address.host }

    private var isWildcard: Bool { ["0.0.0.0", "::"].contains(address.host) }

    private func exchange(_ message: [UInt8]) throws(Failure) -> [UInt8] {
        let descriptor = try connect()
        defer { close(descriptor) }
        try send(message, descriptor)
        return try receive(descriptor)
    }

    private func exchangeOverTLS(_ message: [UInt8]) throws(Failure) -> [UInt8] {
        let descriptor = try connect()
        defer { close(descriptor) }
        do throws(TLSError) {
            return try BlockingTLS.exchange(message, on: descriptor, bytesMax: Self.bytesMax)
        } catch {
            throw Failure(
                .unavailable,
                "\(address.text) does not answer like an admin port that speaks TLS: \(error)")
        }
    }

    private func connect() throws(Failure) -> CInt {
        var hints = addrinfo()
        hints.ai_socktype = CInt(SOCK_STREAM.rawValue)
        var list: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo(host, String(address.port), &hints, &list) == 0 else {
            throw Failure(.unavailable, "no daemon at \(address.text): no such host")
        }
        defer { freeaddrinfo(list) }
        var reason = SystemError(number: ECONNREFUSED)
        var next = list
        while let candidate = next?.pointee {
            next = candidate.ai_next
            let type = candidate.ai_socktype | CInt(SOCK_CLOEXEC.rawValue)
            let descriptor = socket(candidate.ai_family, type, candidate.ai_protocol)
            guard descriptor >= 0 else { continue }
            // A `struct timeval`: seconds and microseconds, one word each.
            var time = (Self.secondsMax, 0)
            let size = socklen_t(MemoryLayout.size(ofValue: time))
            // On Linux the send timeout also applies to connecting.
            setsockopt(descriptor, SOL_SOCKET, SO_SNDTIMEO, &time, size)
            setsockopt(descriptor, SOL_SOCKET, SO_RCVTIMEO, &time, size)
            if Glibc.connect(descriptor, candidate.ai_addr, candidate.ai_addrlen) == 0 {
                return descriptor
            }
            reason = .last
            close(descriptor)
        }
        throw Failure(.unavailable, "no daemon at \(address.text): \(reason)")
    }

    private func send(_ bytes: [UInt8], _ descriptor: CInt) throws(Failure) {
        var rest = bytes[...]
        while !rest.isEmpty {
            let count = rest.withUnsafeBytes {
                Glibc.send(descriptor, $0.baseAddress, $0.count, CInt(MSG_NOSIGNAL))
            }
            if count < 0, errno == EINTR { continue }
            guard count > 0 else { throw noResponse }
            rest = rest.dropFirst(count)
        }
    }

    private func receive(_ descriptor: CInt) throws(Failure) -> [UInt8] {
        var bytes: [UInt8] = []
        var part = [UInt8](repeating: 0, count: 64 << 10)
        while true {
            let count = recv(descriptor, &part, part.count, 0)
            if count < 0, errno == EINTR { continue }
            guard count >= 0 else { throw noResponse }
            guard count > 0 else { return bytes }
            bytes += part[..<count]
            guard bytes.count <= Self.bytesMax else { throw notAnAdminPort }
        }
    }

    private var noResponse: Failure {
        Failure(.unavailable, "the daemon at \(address.text) does not answer: \(SystemError.last)")
    }

    /// Parses a complete HTTP/1.1 response with a `Content-Length`, as the admin port sends it.
    static func answer(in bytes: [UInt8]) -> Answer? {
        guard let end = bytes.firstIndex(of: Array("\r\n\r\n".utf8)) else { return nil }
        let lines = String(decoding: bytes[..<end], as: UTF8.self).split(separator: "\r\n")
        let words = lines.first?.split(separator: " ") ?? []
        guard words.count >= 2, words[0].hasPrefix("HTTP/1."), let status = Int(words[1]) else {
            return nil
        }
        let body = bytes[(end + 4)...]
        for line in lines.dropFirst() {
            let parts = line.split(separator: ":", maxSplits: 1)
            guard parts.count == 2, parts[0].lowercased() == "content-length" else { continue }
            guard let length = Int(parts[1].drop { $0 == " " }), length == body.count else {
                return nil
            }
        }
        return Answer(status: status, body: Array(body))
    }
}

extension [UInt8] {
    /// The index at which the pattern first occurs.
    fileprivate func firstIndex(of pattern: [UInt8]) -> Int? {
        guard count >= pattern.count else { return nil }
        return (0...count - pattern.count).first {
            self[$0..<$0 + pattern.count].elementsEqual(pattern)
        }
    }
}
