internal import Glibc
internal import Platform
package import StoreMessages

/// A libpq URL from a file. Only `PostgresConnection` gets its text.
///
/// The errors of libpq quote a URL that it can't parse, and the host, port and database of any other. So this type
/// refuses each URL in which a typing error could have put a password into one of these.
package struct PostgresURL: Sendable, CustomStringConvertible {
    package let file: String
    let secret: String
    /// The hosts, their ports and the database.
    package let description: String

    private static let bytesMax = 8 << 10
    private static let invalid = StoreFailure(
        "expected one line such as postgresql://USER:PASSWORD@HOST:5432/DATABASE, with parameters that "
            + "libpq supports; write @ / ? % and spaces in a password as %40 %2F %3F %25 and %20")

    /// It blocks, and loads libpq.
    package init(file: String) throws(StoreFailure) {
        let bytes: [UInt8]?
        do { bytes = try PrivateFile.readText(file, bytesMax: Self.bytesMax) } catch {
            throw StoreFailure(error.description)
        }
        guard let bytes else {
            throw StoreFailure(
                "others may read it; restrict it with \(PrivateFile.remedy(for: file))")
        }
        let words = String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isNewline)
            .filter { !$0.hasPrefix("#") }.flatMap { $0.split(whereSeparator: \.isWhitespace) }
        guard words.count == 1, let place = Self.place(in: words[0]) else { throw Self.invalid }
        self.file = file
        secret = String(words[0])
        description = String(place)
        let library = try LibPQ.shared.get()
        guard let options = library.conninfoParse(secret, nil) else { throw Self.invalid }
        library.conninfoFree(options)
    }

    /// The file's present URL, so that a new password needs no restart. A pipe can be read only once.
    var renewed: PostgresURL {
        var status = stat()
        guard stat(file, &status) == 0, status.st_mode & S_IFMT == S_IFREG else { return self }
        return (try? PostgresURL(file: file)) ?? self
    }

    private static func place(in url: Substring) -> Substring? {
        guard let scheme = ["postgresql://", "postgres://"].first(where: { url.hasPrefix($0) })
        else { return nil }
        let parts = url.dropFirst(scheme.count).split(
            separator: "@", omittingEmptySubsequences: false)
        guard parts.count == 1 || parts.count == 2 && !parts[0].contains(where: "/?".contains)
        else { return nil }
        let place = parts[parts.count - 1].prefix { $0 != "?" }
        let ports = place.prefix { $0 != "/" }.split(separator: ",").map { host in
            host[(host.lastIndex(of: "]") ?? host.startIndex)...].drop { $0 != ":" }.dropFirst()
        }
        return !place.contains("=") && ports.allSatisfy { $0.isEmpty || UInt16(String($0)) != nil }
            ? place : nil
    }
}
