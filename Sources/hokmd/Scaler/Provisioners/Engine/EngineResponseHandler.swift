internal import Link
internal import NIOCore
internal import NIOHTTP1
internal import Sockets

/// Collects the parts of one HTTP response.
final class EngineResponseHandler: ChannelInboundHandler {
    typealias InboundIn = HTTPClientResponsePart

    private let promise: EventLoopPromise<EngineResponse>
    private let bytesMax: Int
    private var response = EngineResponse(status: 0)

    init(_ promise: EventLoopPromise<EngineResponse>, bytesMax: Int) {
        self.promise = promise
        self.bytesMax = bytesMax
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        switch unwrapInboundIn(data) {
        case .head(let head):
            response = EngineResponse(
                status: Int(head.status.code), headers: head.headers.map { ($0.name, $0.value) })
        case .body(let bytes):
            guard response.body.count + bytes.readableBytes <= bytesMax else {
                return fail(.permanent("the response is larger than \(bytesMax) bytes"))
            }
            response.body += bytes.readableBytesView
        case .end: promise.succeed(response)
        }
    }

    func channelInactive(context: ChannelHandlerContext) { endedEarly() }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        switch error {
        case HTTPParserError.invalidEOFState: endedEarly()
        case is HTTPParserError: fail(.permanent("the response is not valid HTTP"))
        case TLSError.endedInHandshake, TLSError.handshakeTimeout: fail(.notSent("\(error)"))
        case is TLSError: fail(.permanent("\(error)"))
        default: fail(.interrupted(EngineExchange.reason(error)))
        }
    }

    private func endedEarly() {
        fail(.interrupted("the connection ended without a complete response"))
    }

    private func fail(_ fault: EngineExchange.Fault) { promise.fail(fault) }
}
