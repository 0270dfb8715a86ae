internal import Platform
package import StoreMessages

/// A libpq URL from a file. Only libpq gets its text.
///
/// The errors of libpq quote a URL that it can't parse, and the host, port and database of any other. So this type
/// refuses each URL in which a typing error could have put a password into one of these, and names the
/// fault in its own words.
package struct PostgresURL: Sendable, CustomStringConvertible {
    let secret: String
    /// The hosts, their ports and the database.
    package let description: String

    /// Returns the present content of the URL's file; nil if there is none.
    package var source: @Sendable () -> [UInt8]? = { nil }

    private static let bytesMax = 8 << 10

    /// Reads a file that only its owner may read, which blocks.
    package static func read(_ file: String) throws(StoreFailure) -> [UInt8] {
        let bytes: [UInt8]?
        do { bytes = try PrivateFile.readText(file, bytesMax: Self.bytesMax) } catch {
            throw StoreFailure(error.description)
        }
        guard let bytes else {
            throw StoreFailure(
                "others may read it; restrict it with \(PrivateFile.remedy(for: file))")
        }
        return bytes
    }

    /// It loads libpq, which blocks.
    package init(_ bytes: [UInt8]) throws(StoreFailure) {
        let words = String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isNewline)
            .filter { !$0.hasPrefix("#") }.flatMap { $0.split(whereSeparator: \.isWhitespace) }
        secret = words.joined(separator: " ")
        description = String(try Self.place(in: secret))
        let library = try LibPQ.shared.get()
        guard library.canParse(secret) else { throw Self.fault(of: secret, for: library) }
    }

    /// The present URL, so that a new password needs no restart.
    var renewed: PostgresURL {
        guard var new = source().flatMap({ try? PostgresURL($0) }) else { return self }
        new.source = source
        return new
    }

    private static func place(in url: String) throws(StoreFailure) -> Substring {
        guard let scheme = ["postgresql://", "postgres://"].first(where: url.hasPrefix) else {
            throw StoreFailure(
                "the URL must begin with postgresql://, without jdbc:, a driver, quotes or a variable's "
                    + "name, as in postgresql://USER:PASSWORD@HOST:5432/DATABASE")
        }
        guard !url.contains(" ") else {
            throw StoreFailure("expected one URL on one line; write a space in it as %20")
        }
        let parts = url.dropFirst(scheme.count).split(
            separator: "@", omittingEmptySubsequences: false)
        guard parts.count == 1 || parts.count == 2 && !parts[0].contains(where: "/?".contains)
        else { throw StoreFailure("write @ / ? in a user name or password as %40 %2F %3F") }
        let place = parts[parts.count - 1].prefix { $0 != "?" }
        guard !place.contains("=") else { throw StoreFailure("the parameters must follow a ?") }
        let ports = place.prefix { $0 != "/" }.split(separator: ",").map { host in
            host[(host.lastIndex(of: "]") ?? host.startIndex)...].drop { $0 != ":" }.dropFirst()
        }
        guard ports.allSatisfy({ $0.isEmpty || UInt16(String($0)) != nil }) else {
            throw StoreFailure("a port is invalid, or @HOST is missing after the password")
        }
        return place
    }

    /// Finds the parameters that libpq can't parse. Whatever follows `password` may be a part of one, so those
    /// parameters are shown by their numbers.
    private static func fault(of url: String, for library: LibPQ) -> StoreFailure {
        let query = url.drop { $0 != "?" }.dropFirst()
        var unsupported: [String] = []
        for (index, parameter) in query.split(separator: "&").enumerated()
        where !library.canParse("postgresql:///?\(parameter)") {
            let name = parameter.prefix { $0 != "=" }
            let mayBeSecret = query[..<name.endIndex].lowercased().contains("password")
            let shown = mayBeSecret ? "number \(index + 1)" : String(name)
            guard !library.canParse("postgresql:///?\(name)=") else {
                return StoreFailure(
                    "the parameter \(shown) needs one value; write = & % in it as %3D %26 %25")
            }
            unsupported.append(shown)
        }
        return StoreFailure(
            unsupported.isEmpty
                ? "a %, [, ] or & is out of place; write % in a password as %25"
                : "remove the parameters that libpq does not support: "
                    + unsupported.joined(separator: ", "))
    }
}
