import Admin
import ArgumentParser
import Gateway
import Glibc
import Gossip
import NIOCore
import Platform
import Synchronization

/// The error of a command: one line for people, and an exit code from `sysexits.h` for programs.
struct Failure: Error, Equatable {
    enum Code: Int32 {
        case failed = 1
        case badUsage = 64
        case unavailable = 69
        case badConfiguration = 78
    }

    let code: Code
    let reason: String

    init(_ code: Code, _ reason: String) {
        self.code = code
        self.reason = reason
    }

    init(_ error: SettingsError) {
        switch error {
        case .flag, .variable: self.init(.badUsage, error.description)
        case .unreadable, .file: self.init(.badConfiguration, error.description)
        }
    }
}

extension Failure {
    /// The error for a port that can't be opened. It names the flag that selects another port.
    static func listening(_ address: HostPort, flag: String, _ error: IOError) -> Failure {
        let reason =
            error.errnoCode == EADDRINUSE
            ? "the port is \(PortOwner.taken(address.text)); choose another with \(flag)"
            : BoundSocket.reason(error.errnoCode)
        return Failure(.unavailable, "cannot listen on \(address.text): \(reason)")
    }

    static func reason(of error: any Error) -> String { (error as? Failure)?.reason ?? "\(error)" }

    /// Ends the process. Help goes to standard output, and an error as one line to standard error.
    static func exit(with error: any Error) -> Never {
        if let failure = error as? Failure { end(failure) }
        if case ListenError.taken(let address) = error {
            let reason = "the port is \(PortOwner.taken(address))"
            end(Failure(.unavailable, "cannot listen on \(address): \(reason)"))
        }
        if case GossipError.taken(let address) = error {
            let reason = "the port is \(PortOwner.taken(address)); choose another with --gossip"
            end(Failure(.unavailable, "gossip cannot listen on \(address): \(reason)"))
        }
        if let error = error as? ListenError { end(Failure(.unavailable, error.description)) }
        if case GossipError.stateDirectory(let path, EROFS) = error, PackageService.isInstalled {
            end(Failure(.unavailable, "\(error); \(ServiceSandbox.advice(toWrite: path))"))
        }
        if let error = error as? GossipError {
            // systemd does not restart after 78. Each restart would hold up the cluster again.
            switch error {
            case .incompatible, .notMigrated: end(Failure(.badConfiguration, error.description))
            default: end(Failure(.unavailable, error.description))
            }
        }
        if error is AdminStartError || error is SecretFileError || error is AuditFault {
            end(Failure(.badConfiguration, "\(error)"))
        }
        let code = Hokmd.exitCode(for: error)
        if code.isSuccess {
            print(Hokmd.fullMessage(for: error))
        } else {
            printError(Hokmd.message(for: error))
        }
        ProcessExit.now(code: code.rawValue)
    }

    private static func end(_ failure: Failure) -> Never {
        printError(failure.reason)
        ProcessExit.now(code: failure.code.rawValue)
    }

    /// Writes one line to standard error.
    static func printError(_ reason: String) {
        let line = reason.split(whereSeparator: \.isNewline).joined(separator: "; ")
        let bytes = Array("hokmd: \(line)\n".utf8)
        // A node's log may be blocked, and the process must end nevertheless.
        if let writer = LogWriter.standard.withLock({ $0 }) { return writer.write(bytes) }
        // The line must not land inside earlier output, if both go to one file.
        fflush(nil)
        write(STDERR_FILENO, bytes, bytes.count)
    }
}

/// Turns any error of `body` into a `Failure` with this exit code and the same text.
///
/// - Parameter path: begins the text.
@discardableResult
func failing<Value>(as code: Failure.Code, about path: String? = nil, _ body: () throws -> Value)
    throws(Failure) -> Value
{
    do { return try body() } catch {
        throw Failure(code, (path.map { "\($0): " } ?? "") + Failure.reason(of: error))
    }
}

/// Refuses an option whose value is outside its range.
func requireOption(_ flag: String, _ value: Int, in range: ClosedRange<Int>) throws {
    guard !range.contains(value) else { return }
    throw ValidationError("\(flag) must be from \(range.lowerBound) to \(range.upperBound)")
}
