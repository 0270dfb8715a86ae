import Calls
import NIOPosix
import NodeAdmin
import Platform
import Synchronization

/// Finds the answers to HTTP challenges (RFC 8555 section 8.3) that an ACME client has written to the
/// `acme-webroot` of any balancer. The authority may ask every address of the name.
final class ACMEChallenges: Sendable {
    private let queries: NodeQueries
    private let running = Atomic(0)

    /// Any client on the network can cause these searches, so they must not fill the links' queues.
    private static let runningMax = 32
    private static let answerTimeMax = Duration.seconds(3)
    /// A token has 43 characters, and its answer 87.
    private static let bytesMax = 256

    init(_ queries: NodeQueries) { self.queries = queries }

    func answer(to token: String) async -> [UInt8]? {
        defer { running.subtract(1, ordering: .relaxed) }
        guard running.add(1, ordering: .relaxed).newValue <= Self.runningMax, Self.isToken(token)
        else { return nil }
        let call = GetChallengeAnswer { $0.token = token }
        let balancers = queries.gossip.snapshot.present.filter { $0.modes.contains(.balancer) }
        return await withTaskGroup(of: String?.self) { [queries] group in
            for balancer in balancers {
                group.addTask {
                    try? await queries.ask(balancer, call, within: Self.answerTimeMax).answer
                }
            }
            for await case let answer? in group { return Array(answer.utf8) }
            return nil
        }
    }

    /// Reads the answer from this node's folder.
    static func read(_ token: String, in webroot: String?) async -> String? {
        guard let webroot, isToken(token),
            let bytes = try? await NIOThreadPool.singleton.runIfActive({
                try File.read("\(webroot)/.well-known/acme-challenge/\(token)", bytesMax: bytesMax)
            })
        else { return nil }
        return String(decoding: bytes, as: UTF8.self)
    }

    /// Only the letters of base64url, so that a token can't name another file.
    private static func isToken(_ text: String) -> Bool {
        (1...bytesMax).contains(text.utf8.count)
            && text.utf8.allSatisfy { HostPort.isNameByte($0) && $0 != UInt8(ascii: ".") }
    }
}
