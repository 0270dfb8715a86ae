internal import Glibc
internal import Link
internal import Logging
internal import NIOCore
internal import NIOHTTP1
internal import NIOPosix
internal import Platform
internal import Sockets

/// One attempt of a request, on a connection of its own. With a reused connection, a request that
/// never arrived could not be told from one whose response was lost.
struct EngineExchange: Sendable {
    enum Fault: Error {
        /// There was no connection, so the engine has not received the request.
        case notSent(String)
        /// The connection ended before the response was complete.
        case interrupted(String)
        case timedOut
        /// Another attempt would fail in the same way.
        case permanent(String)
    }

    let endpoint: EngineEndpoint
    let tls: TLSContext?
    let serverName: String?
    let head: HTTPRequestHead
    let body: [UInt8]
    let responseBytesMax: Int

    func run(on loop: any EventLoop, until deadline: NIODeadline) async throws(Fault)
        -> EngineResponse
    {
        // The first outcome completes the promise, which ignores the later ones.
        let promise = loop.makePromise(of: EngineResponse.self)
        let timer = loop.scheduleTask(deadline: deadline) { promise.fail(Fault.timedOut) }
        defer { timer.cancel() }
        connect(on: loop, until: deadline).whenComplete { result in
            switch result {
            case .success(let channel): send(on: channel, promise)
            case .failure(let error): promise.fail(Fault.notSent(Self.reason(error)))
            }
        }
        do {
            return try await withTaskCancellationHandler {
                try await promise.futureResult.get()
            } onCancel: {
                promise.fail(Fault.permanent("the call was cancelled"))
            }
        } catch {
            throw error as? Fault ?? .permanent("\(error)")
        }
    }

    private func connect(on loop: any EventLoop, until deadline: NIODeadline) -> EventLoopFuture<
        any Channel
    > {
        let bootstrap = ClientBootstrap(group: loop).connectTimeout(deadline - .now())
        return switch endpoint.transport {
        case .unix(let path): bootstrap.connect(unixDomainSocketPath: path)
        case .tcp(let host, let port): bootstrap.connect(host: host, port: port)
        }
    }

    /// The handlers are added only now, because NIO tries a channel for each address of a name.
    private func send(on channel: any Channel, _ promise: EventLoopPromise<EngineResponse>) {
        promise.futureResult.whenComplete { _ in channel.close(promise: nil) }
        guard channel.isActive else {
            return promise.fail(Fault.notSent("the connection was closed"))
        }
        do {
            let pipeline = channel.pipeline.syncOperations
            try pipeline.addHandlers(
                HTTPRequestEncoder(), ByteToMessageHandler(HTTPResponseDecoder()),
                EngineResponseHandler(promise, bytesMax: responseBytesMax))
            if let tls {
                // The caller reports the errors.
                let silent = Logger(label: "engine") { _ in SwiftLogNoOpLogHandler() }
                var limits = TLSLimits()
                limits.queuedBytesMax += body.count
                let shared = TLSLoop(eventLoop: channel.eventLoop, limits: limits, logger: silent)
                try pipeline.addHandler(
                    TLSHandler(tls, loop: shared, serverName: serverName), position: .first)
            }
        } catch {
            return promise.fail(Fault.notSent(Self.reason(error)))
        }
        typealias Part = HTTPClientRequestPart
        channel.write(Part.head(head), promise: nil)
        if !body.isEmpty {
            channel.write(Part.body(.byteBuffer(ByteBuffer(bytes: body))), promise: nil)
        }
        channel.writeAndFlush(Part.end(nil), promise: nil)
    }

    static func reason(_ error: any Error) -> String {
        switch error {
        case let error as IOError: SystemError(number: error.errnoCode).text
        case let error as NIOConnectionError:
            error.connectionErrors.first.map { reason($0.error) } ?? "the host name was not found"
        default: "\(error)"
        }
    }
}
