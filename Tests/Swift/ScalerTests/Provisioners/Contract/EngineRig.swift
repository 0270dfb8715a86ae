import NIOCore
import NIOPosix
import Synchronization
import Testing

@testable import Provisioners
@testable import Scaler

/// A fake engine behind a real socket, with injected faults.
final class EngineRig<Engine: FakeEngine>: Sendable {
    enum Fault: Sendable {
        /// The engine sends this response and does nothing.
        case reject(MockResponse)
        /// The engine carries out the request, but the client receives this response.
        case replace(MockResponse)
        /// The engine neither acts nor responds.
        case hang
        /// The engine handles the request after this function has returned.
        case delay(@Sendable () async -> Void)
    }

    /// Chooses a request's fault. `mutation` counts the mutations from 0, and is nil for others.
    typealias Injector = @Sendable (_ request: MockRequest, _ mutation: Int?) -> Fault?

    private final class Backend: Sendable {
        let engine = Mutex(Engine())
        let faults = Mutex<(injector: Injector?, mutations: Int)>((nil, 0))

        func respond(to request: MockRequest) async -> MockResponse? {
            let isMutation = engine.withLock { $0.isMutation(request) }
            let fault = faults.withLock { faults in
                defer { if isMutation { faults.mutations += 1 } }
                return faults.injector?(request, isMutation ? faults.mutations : nil)
            }
            switch fault {
            case .reject(let response): return response
            case .hang: return nil
            case .delay(let wait): await wait()
            case .replace, nil: break
            }
            let response = engine.withLock { $0.respond(to: request) }
            if case .replace(let other) = fault { return other }
            return response
        }
    }

    private let backend: Backend
    private let server: MockServer
    private let folder: ScriptFolder

    init() async throws {
        let backend = Backend()
        self.backend = backend
        folder = try ScriptFolder()
        server = try await MockServer { await backend.respond(to: $0) }
        try change { _ in }
    }

    var engine: Engine { backend.engine.withLock { $0 } }
    /// The number of mutations since the last call of `inject`.
    var mutations: Int { backend.faults.withLock { $0.mutations } }

    /// Changes the engine, and writes its files.
    func change(_ body: (inout Engine) -> Void) throws {
        backend.engine.withLock { body(&$0) }
        for (name, text) in engine.files {
            try folder.write(text, to: "\(folder.path)/\(name)", mode: 0o600)
        }
    }

    func inject(_ injector: Injector?) { backend.faults.withLock { $0 = (injector, 0) } }

    /// - Parameter timeout: by default so long that a busy machine does not reach it.
    func plan(timeout: String = "5m") throws -> ProvisionerPlan {
        let mapping = engine.policy(url: server.url, folder: folder.path)
        return try ProvisionerPlan(
            yaml: "{timeout: \(timeout), \(mapping.drop { $0 != "{" }.dropFirst())")
    }

    /// A new provisioner, as a restarted scaler has it.
    func provisioner(timeout: String = "5m") throws -> any Provisioner {
        let context = ProvisionerContext.testing(
            engine.environment(url: server.url, folder: folder.path))
        return try plan(timeout: timeout).makeProvisioner(in: context) { _ in
            preconditionFailure("an engine starts no processes")
        }
    }

    var subject: ContractSubject {
        get throws {
            ContractSubject(
                settings: try plan().scalerSettings, makeProvisioner: { try self.provisioner() },
                running: { self.engine.running }, starts: { self.engine.starts },
                crash: { name in try self.change { $0.crash(name) } })
        }
    }
}

extension ProvisionerContext {
    /// A context with this environment only, and with short waits between attempts.
    static func testing(_ environment: [String: String] = [:]) -> ProvisionerContext {
        var context = ProvisionerContext(
            cluster: "hokm", loop: NIOSingletons.posixEventLoopGroup.next()
        ) { environment[$0] }
        context.backOff.first = .milliseconds(1)
        return context
    }
}
