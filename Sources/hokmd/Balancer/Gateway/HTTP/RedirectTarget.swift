internal import NIOHTTP1

/// The player port, to which the plain HTTP port beside it redirects.
struct RedirectTarget: Sendable {
    let port: Int
    let isTLS: Bool

    /// Sends the client to the same host and path on the player port.
    func response(to head: HTTPRequestHead) -> HTTPResponse {
        let header = head.headers.first(name: "Host") ?? ""
        let portStart = header.hasSuffix("]") ? nil : header.lastIndex(of: ":")
        let host = header[..<(portStart ?? header.endIndex)]
        guard !host.isEmpty, head.uri.hasPrefix("/"),
            host.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || ".-_[:]".contains($0)) })
        else { return HTTPResponse(.badRequest, text: "needs a Host and a path", closes: true) }
        let suffix = port == (isTLS ? 443 : 80) ? "" : ":\(port)"
        let url = "\(isTLS ? "https" : "http")://\(host)\(suffix)\(head.uri)"
        // Without TLS the player port is about to move, so browsers must not keep its address.
        return HTTPResponse(
            isTLS ? .permanentRedirect : .temporaryRedirect,
            headers: [HTTPResponse.Header("Location", url)])
    }
}
