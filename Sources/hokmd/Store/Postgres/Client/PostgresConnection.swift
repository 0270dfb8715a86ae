internal import Glibc
internal import StoreMessages

/// A connection to PostgreSQL. Every method blocks, for a limited time. After a failure it must be released.
///
/// It keeps no state in the server's session, so it works through PgBouncer in transaction mode.
final class PostgresConnection {
    private let library: LibPQ
    private let handle: LibPQ.Handle
    private let timeLimit: Duration
    private var hasSkippedStandby = false

    /// The URL overrides the defaults, but not the fixed options.
    private static let defaults = [
        ("connect_timeout", "3"), ("fallback_application_name", "hokmd"),
    ]
    private static let fixed = [("client_encoding", "UTF8"), ("target_session_attrs", "any")]

    /// A process that has given up root may still have root's `HOME`. libpq's search for a client certificate then
    /// fails, and it goes on without TLS if the URL allows that. A file that does not exist is no failure.
    private static var certificateDefault: [(String, String)] {
        guard let home = getenv("HOME"), access(home, X_OK) != 0, getenv("PGSSLCERT") == nil
        else { return [] }
        return [("sslcert", "/dev/null/none")]
    }

    /// Fails unless the server at `place`, one of the URL's, accepts writes.
    ///
    /// - Parameter timeLimit: for each later statement.
    init(_ url: PostgresURL, at place: [(String, String)], timeLimit: Duration) throws(StoreFailure)
    {
        library = try LibPQ.shared.get()
        handle = try library.connect(
            Self.defaults + Self.certificateDefault + [("dbname", url.secret)] + Self.fixed + place)
        self.timeLimit = timeLimit
        guard library.status(handle) == LibPQ.connectionOK, library.setnonblocking(handle, 1) == 0
        else { throw failure }
        // If its wait for a synchronous standby is cancelled, a commit succeeds with only a warning.
        let receiver: LibPQ.NoticeReceiver = { context, notice in
            guard let context else { return }
            let own = Unmanaged<PostgresConnection>.fromOpaque(context).takeUnretainedValue()
            if own.library.field(.sourceFunction, of: notice) == "SyncRepWaitForLSN" {
                own.hasSkippedStandby = true
            }
        }
        _ = library.setNoticeReceiver(handle, receiver, Unmanaged.passUnretained(self).toOpaque())
        guard library.sendQuery(handle, "SHOW transaction_read_only") == 1 else { throw failure }
        guard try receive(within: PostgresSession.nodeTimeLimit).first?.text(0) == "off" else {
            throw StoreFailure("it is read-only")
        }
    }

    deinit { library.finish(handle) }

    var address: String { "\(text(library.host)):\(text(library.port))/\(text(library.db))" }
    var hasTLS: Bool { library.sslInUse(handle) == 1 }
    var majorVersion: Int { Int(library.serverVersion(handle)) / 10_000 }

    /// Runs statements that have no parameters.
    ///
    /// - Parameter time: a time limit for this script, if it needs more than the connection's limit.
    func execute(_ script: String, within time: Duration = .zero) throws(StoreFailure) {
        guard library.sendQuery(handle, script) == 1 else { throw failure }
        _ = try receive(within: max(time, timeLimit))
    }

    @discardableResult
    func query(_ statement: String, _ values: [PostgresValue] = []) throws(StoreFailure)
        -> [PostgresRow]
    {
        // The first byte gives an empty value an address too.
        let buffer = values.reduce(into: [UInt8(0)]) { $0 += $1.encoded ?? [] }
        let isSent = buffer.withUnsafeBytes { buffer in
            var offset = 1
            let starts = values.map { value in
                defer { offset += value.encoded?.count ?? 0 }
                return value.encoded == nil ? nil : buffer.baseAddress?.advanced(by: offset)
            }
            return library.sendQueryParams(
                handle, statement, CInt(values.count), values.map(\.kind.rawValue), starts,
                values.map { CInt($0.encoded?.count ?? 0) }, values.map { _ in LibPQ.binaryFormat },
                LibPQ.binaryFormat) == 1
        }
        guard isSent else { throw failure }
        return try receive(within: timeLimit)
    }

    /// The server commits after it has sent a statement's rows. So this reads on until the server is idle.
    private func receive(within time: Duration) throws(StoreFailure) -> [PostgresRow] {
        let start = ContinuousClock.now
        while case let unsent = library.flush(handle), unsent != 0 {
            guard unsent == 1 else { throw failure }
            try wait(for: POLLIN | POLLOUT, within: time, of: start)
        }
        var rows: [PostgresRow] = []
        while true {
            while library.isBusy(handle) == 1 { try wait(for: POLLIN, within: time, of: start) }
            guard let result = library.getResult(handle) else { break }
            defer { library.clear(result) }
            guard LibPQ.resultOK.contains(library.resultStatus(result)) else {
                throw library.field(.message, of: result).map { StoreFailure($0) } ?? failure
            }
            rows = (0..<library.ntuples(result)).map { row($0, of: result) }
        }
        guard !hasSkippedStandby else {
            throw StoreFailure("its wait for the synchronous standby was cancelled")
        }
        return rows
    }

    private func row(_ number: CInt, of result: LibPQ.Handle) -> PostgresRow {
        PostgresRow(
            columns: (0..<library.nfields(result)).map { column in
                Array(
                    UnsafeRawBufferPointer(
                        start: library.getvalue(result, number, column),
                        count: Int(library.getlength(result, number, column))))
            })
    }

    private func wait(for events: CInt, within time: Duration, of start: ContinuousClock.Instant)
        throws(StoreFailure)
    {
        var socket = pollfd(fd: library.socket(handle), events: Int16(events), revents: 0)
        let left = CInt(max(0, ((start + time) - .now) / .milliseconds(1)))
        guard socket.fd < 0 || poll(&socket, 1, left) != 0 else {
            throw StoreFailure("no answer within \(time.components.seconds) s")
        }
        guard library.consumeInput(handle) == 1 else { throw failure }
    }

    private func text(_ property: (LibPQ.Handle) -> LibPQ.Text?) -> String {
        property(handle).map(String.init(cString:)) ?? ""
    }

    /// libpq writes a line for each attempt, which repeats the host, and indents its hints. An alarm has room
    /// only for the distinct causes.
    private var failure: StoreFailure {
        var causes: [String] = []
        for line in text(library.errorMessage).split(separator: "\n") where line.first != "\t" {
            let start = line.firstRange(of: " failed: ")?.upperBound ?? line.startIndex
            let cause = line[start...].split(separator: " ").drop { $0 == "FATAL:" }
                .joined(separator: " ")
            if !causes.contains(cause) { causes.append(cause) }
        }
        return StoreFailure(causes.joined(separator: "; "))
    }
}
