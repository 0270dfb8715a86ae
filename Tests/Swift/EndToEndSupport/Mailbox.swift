import NIOCore
import NIOPosix
import Synchronization

/// Thrown when an expected event does not arrive in time. The limits are so long that only a broken
/// server exceeds them.
struct Timeout: Error, CustomStringConvertible {
    let what: String

    var description: String { "nothing came in time: \(what)" }
}

/// How long tests wait for an event that normally comes at once. The machine may be busy with other
/// programs.
let patience = TimeAmount.seconds(60)

/// A queue that event loops fill and one task reads.
final class Mailbox<Element: Sendable>: Sendable {
    private struct Contents {
        var queue: [Element] = []
        /// Index of the first element that was not read yet.
        var head = 0
        var waiting: CheckedContinuation<Element?, Never>?
        /// Counts the waits, so that the timer of an earlier wait does not end a later one.
        var waits = 0

        mutating func advance() {
            head += 1
            if head == queue.count || head > 1_000 {
                queue.removeFirst(head)
                head = 0
            }
        }
    }

    private let contents = Mutex(Contents())

    func put(_ element: Element) {
        let waiting = contents.withLock { contents -> CheckedContinuation<Element?, Never>? in
            guard let waiting = contents.waiting else {
                contents.queue.append(element)
                return nil
            }
            contents.waiting = nil
            return waiting
        }
        waiting?.resume(returning: element)
    }

    /// Returns the next element. Throws `Timeout` if there is none in time.
    func next(within time: TimeAmount = patience, _ what: String = "") async throws -> Element {
        var timer: Scheduled<Void>?
        let element = await withCheckedContinuation { continuation in
            let (ready, wait) = contents.withLock { contents -> (Element?, Int) in
                contents.waits += 1
                guard contents.head < contents.queue.count else {
                    precondition(contents.waiting == nil, "one task takes out")
                    contents.waiting = continuation
                    return (nil, contents.waits)
                }
                defer { contents.advance() }
                return (contents.queue[contents.head], contents.waits)
            }
            if let ready { return continuation.resume(returning: ready) }
            timer = NIOSingletons.posixEventLoopGroup.next().scheduleTask(in: time) {
                self.giveUp(wait)
            }
        }
        timer?.cancel()
        guard let element else { throw Timeout(what: what) }
        return element
    }

    private func giveUp(_ wait: Int) {
        let waiting = contents.withLock { contents -> CheckedContinuation<Element?, Never>? in
            guard contents.waits == wait else { return nil }
            defer { contents.waiting = nil }
            return contents.waiting
        }
        waiting?.resume(returning: nil)
    }
}
