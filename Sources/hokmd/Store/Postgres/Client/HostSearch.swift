internal import Core
internal import Platform
internal import StoreMessages

/// Finds the first server of a URL that accepts writes. It blocks.
///
/// libpq's own search, `target_session_attrs`, trusts the parameters that a server reports at the login. A pooler
/// repeats the parameters of an earlier session, also after a promotion and while its server is down. So libpq gets
/// one address at a time, and a query decides.
enum HostSearch {
    private static let defaultPort = "5432"

    /// - Parameter timeLimit: for each later statement.
    static func connect(to url: PostgresURL, timeLimit: Duration) throws(StoreFailure)
        -> PostgresConnection
    {
        var causes: [String] = []
        for host in try hosts(of: url) {
            for address in host.address.isEmpty ? addresses(of: host.name) : [host.address] {
                let place = [("host", host.name), ("hostaddr", address), ("port", host.port)]
                do { return try PostgresConnection(url, at: place, timeLimit: timeLimit) } catch {
                    if !causes.contains(error.reason) { causes.append(error.reason) }
                }
            }
        }
        throw StoreFailure(causes.joined(separator: "; "))
    }

    /// They may also come from a service file or from variables such as `PGHOST`.
    private static func hosts(of url: PostgresURL) throws(StoreFailure)
        -> [(name: String, address: String, port: String)]
    {
        let options = try LibPQ.shared.get().completedOptions(of: url.secret)
        let lists = ["host", "hostaddr", "port"].map {
            options[$0, default: ""].split(separator: ",", omittingEmptySubsequences: false)
        }
        return (0..<max(lists[0].count, lists[1].count)).map { index in
            // A single port applies to all hosts.
            let items = lists.map { String($0[min(index, $0.count - 1)]) }
            return (items[0], items[1], items[2].isEmpty ? defaultPort : items[2])
        }
    }

    /// An empty address leaves a socket's folder, an address with a zone, or the error of an unknown name to libpq.
    private static func addresses(of name: String) -> [String] {
        let isName = name.first != "@" && !name.contains(where: "/%".contains)
        let found = isName ? NameLookup.addresses(of: name) ?? [] : []
        return found.isEmpty ? [""] : found.map(\.host)
    }
}
