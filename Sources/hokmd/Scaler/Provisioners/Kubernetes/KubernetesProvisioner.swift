internal import HTTPClient
internal import NIOCore
internal import Platform
internal import Synchronization

/// Runs servers as the pods of a Deployment (docs/decisions/engines.md#kubernetes).
///
/// A new pod waits until a launch writes a server's name into one of its labels. So the pods that
/// Kubernetes creates after an eviction or in a rollout become the replacements that the scaler
/// launches anyway. Each step follows from the objects in the API server, so another scaler can
/// continue a call at any point.
final class KubernetesProvisioner: Provisioner {
    private let settings: KubernetesSettings
    /// Nil if neither the settings nor the environment name an API server.
    private let client: EngineClient?
    private let changes = CallQueue()
    /// How many lists in a row had spare pods, since the last change.
    private let listsWithSpares = Mutex(0)
    private let templateVersion = Mutex<String?>(nil)

    /// Pods that wait for a name are removed after so many lists, which take 30 s. The scaler
    /// launches a replacement within seconds if it needs one.
    static let listsWithSparesMax = 6
    /// How often a launch looks for its new pod before it asks why there is none. The Deployment may
    /// still report an earlier failure at first.
    private static let looksBeforeFailure = 8

    init(_ settings: KubernetesSettings, in context: ProvisionerContext) {
        self.settings = settings
        var tls = ClientTLS(authorityFile: settings.authorityFile)
        // The address that Kubernetes gives a pod exists only inside the cluster.
        tls.allowsProxy = settings.address != nil
        client = (settings.address ?? Self.endpoint(in: context.environment)).map {
            EngineClient("kubernetes", at: $0, tls: tls, timeMax: settings.timeMax, in: context)
        }
    }

    /// The API server that Kubernetes names in the environment of each pod.
    static func endpoint(in environment: (String) -> String?) -> HTTPEndpoint? {
        guard let host = environment("KUBERNETES_SERVICE_HOST") else { return nil }
        let port = environment("KUBERNETES_SERVICE_PORT") ?? "443"
        return HTTPEndpoint("https://\(host.contains(":") ? "[\(host)]" : host):\(port)")
    }

    var defaultVersion: String? { templateVersion.withLock { $0 } }

    func launch(_ request: LaunchRequest) async throws(ProvisionerError) -> String {
        precondition(request.instance.isPlain, "invalid server name: \(request.instance)")
        let api = try await makeAPI()
        let pod = try await change(api) { () throws(ProvisionerError) in
            try await self.namePod(for: request, api)
        }
        return "pod \(api.namespace)/\(pod.name)"
    }

    func list() async throws(ProvisionerError) -> [ListedInstance] {
        let api = try await makeAPI()
        let workload = try await api.workload()
        let fewer = workload.replicasWithFewerSpares(
            atLeast: settings.replicasMin, lacksServers: false)
        listsWithSpares.withLock { $0 = fewer == nil ? 0 : $0 + 1 }
        // The list is valid even if this fails, and a later list tries again.
        if let container = try? await api.templateContainer() {
            templateVersion.withLock { $0 = container.image.effectiveTag }
        }
        return workload.pods.compactMap { pod in
            pod.instance.map {
                ListedInstance(
                    id: $0, launchedAt: pod.launchedAt, version: pod.container?.image.effectiveTag)
            }
        }
    }

    func terminate(_ instance: InstanceID) async throws(ProvisionerError) {
        let api = try await makeAPI()
        try await change(api) { () throws(ProvisionerError) in
            let workload = try await api.workload()
            for pod in workload.named where pod.instance == instance {
                try await self.remove(pod, from: workload, api)
            }
        }
    }

    /// A spare pod is never ready, so it would block rollouts and evictions. After a failure, the
    /// following lists lead to another attempt.
    func removeSpares(lacksServers: Bool) async {
        guard listsWithSpares.withLock({ $0 >= Self.listsWithSparesMax }),
            let api = try? await makeAPI()
        else { return }
        try? await change(api) { [settings] () throws(ProvisionerError) in
            let workload = try await api.workload()
            let fewer = workload.replicasWithFewerSpares(
                atLeast: settings.replicasMin, lacksServers: lacksServers)
            if let fewer { _ = try await api.scale(workload, to: fewer) }
        }
    }

    // MARK: Changes

    /// Like the other loops, this one ends at the deadline, when requests throw.
    private func namePod(for request: LaunchRequest, _ api: KubernetesAPI)
        async throws(ProvisionerError) -> KubernetesPod
    {
        var looks = 0
        while true {
            let workload = try await api.workload()
            if let pod = workload.pods.first(where: { $0.instance == request.instance }) {
                return pod
            }
            if workload.replicas <= workload.named.count {
                _ = try await api.scale(workload, to: workload.named.count + 1)
            } else if let pod = workload.nextUnnamed {
                if try await api.assign(pod, to: request, atSeconds: Int(SystemClock.seconds)) {
                    return pod
                }
            } else {
                looks += 1
                if looks >= Self.looksBeforeFailure { try await api.requirePodCreation() }
            }
            await api.client.pause(api.client.backOff.first)
        }
    }

    private func remove(
        _ pod: KubernetesPod, from workload: KubernetesWorkload, _ api: KubernetesAPI
    ) async throws(ProvisionerError) {
        let replicas = workload.replicas(without: pod, atLeast: settings.replicasMin)
        var workload = workload
        try await api.preferForRemoval(pod)
        while workload.replicas > replicas,
            workload.named.count(where: { $0.name != pod.name }) <= replicas
        {
            // Deleting first may create a pod in vain, but that one has no name and is removed first.
            if !workload.shrinksSafely(by: pod) { try await api.delete(pod) }
            if try await api.scale(workload, to: replicas) { break }
            await api.client.pause(api.client.backOff.first)
            workload = try await api.workload()
        }
        try await api.delete(pod)
    }

    /// Runs changes one after the other, because all of them compete for one number of replicas.
    private func change<Value: Sendable>(
        _ api: KubernetesAPI, _ body: @escaping @Sendable () async throws(ProvisionerError) -> Value
    ) async throws(ProvisionerError) -> Value {
        listsWithSpares.withLock { $0 = 0 }
        return try await changes.run { () throws(ProvisionerError) in
            try await api.requireNoAutoscaler()
            return try await body()
        }
    }

    private func makeAPI() async throws(ProvisionerError) -> KubernetesAPI {
        guard let client else {
            throw .failed(
                "kubernetes: KUBERNETES_SERVICE_HOST names no API server; "
                    + "run the scaler in a pod, or set the provisioner's address")
        }
        let namespace =
            if let name = settings.namespace {
                name
            } else {
                try await EngineFile.text("\(KubernetesSettings.accountFolder)/namespace")
            }
        return KubernetesAPI(
            client: client, settings: settings, namespace: namespace, deadline: client.deadline)
    }
}
