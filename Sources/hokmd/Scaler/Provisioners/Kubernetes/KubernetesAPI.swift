internal import JSON
internal import NIOCore
internal import URLs

/// The requests to the Kubernetes API server during one call of the provisioner. They share one
/// deadline.
struct KubernetesAPI: Sendable {
    let client: EngineClient
    let settings: KubernetesSettings
    let namespace: String
    let deadline: NIODeadline

    /// About 1 MB of pods.
    private static let pageSize = 100
    /// Limits the memory for a list. A cluster has at most 200 nodes, but ended pods are listed too.
    private static let itemsMax = 20_000
    /// How often a list begins again after its continue token has expired.
    private static let listRestartsMax = 2

    func workload() async throws(ProvisionerError) -> KubernetesWorkload {
        let response = try await send(EngineRequest("GET", "\(deploymentPath)/scale")).checked()
        let scale = try response.json()
        guard let version = scale["metadata"]?["resourceVersion"]?.string,
            let selector = scale["status"]?["selector"]?.string, !selector.isEmpty
        else { throw response.invalid("has no resourceVersion or no selector") }
        let pods = try await list(
            path("/api/v1", "pods"), query: [("labelSelector", selector)], KubernetesPod.init)
        // The API server omits a count of 0.
        return KubernetesWorkload(
            replicas: max(scale["spec"]?["replicas"]?.int ?? 0, 0), resourceVersion: version,
            pods: pods.filter { !$0.hasEnded })
    }

    /// - Returns: false if the Deployment has changed since `workload` was read.
    func scale(_ workload: KubernetesWorkload, to replicas: Int) async throws(ProvisionerError)
        -> Bool
    {
        try await patch(
            "\(deploymentPath)/scale",
            [
                "metadata": ["resourceVersion": .string(workload.resourceVersion)],
                "spec": ["replicas": .int(Int64(replicas))],
            ])
    }

    /// The container in the Deployment's template.
    func templateContainer() async throws(ProvisionerError) -> KubernetesContainer? {
        let response = try await send(EngineRequest("GET", deploymentPath)).checked()
        return KubernetesContainer(podSpec: try response.json()["spec"]?["template"]?["spec"])
    }

    /// Gives a waiting pod its name, options and image in one write. The kubelet restarts a container
    /// whose image has changed.
    ///
    /// - Returns: false if the pod has changed since it was read, or is gone.
    func assign(_ pod: KubernetesPod, to request: LaunchRequest, atSeconds seconds: Int)
        async throws(ProvisionerError) -> Bool
    {
        var change: JSONValue = [:]
        var annotations: JSONValue = [
            KubernetesPod.launchAnnotation: .string("\(seconds)"),
            KubernetesPod.costAnnotation: "100",
            KubernetesPod.optionsAnnotation: .string(
                request.optionAssignments.joined(separator: " ")),
        ]
        if let version = request.version, version != pod.container?.image.effectiveTag {
            guard let container = pod.container else {
                throw .failed("kubernetes: the pod \(pod.name) has no valid image")
            }
            let image = JSONValue.string(try container.image.tagged(version).description)
            change["spec"] = ["containers": [["name": .string(container.name), "image": image]]]
            annotations[KubernetesPod.imageAnnotation] = image
        }
        change["metadata"] = [
            "resourceVersion": .string(pod.resourceVersion),
            "labels": [KubernetesPod.instanceLabel: .string(request.instance.name)],
            "annotations": annotations,
        ]
        // A plain merge patch would replace the whole list of containers.
        return try await patch(path(of: pod), change, kind: "strategic-merge")
    }

    /// Gives the pod a lower deletion cost than all others.
    func preferForRemoval(_ pod: KubernetesPod) async throws(ProvisionerError) {
        _ = try await patch(
            path(of: pod), ["metadata": ["annotations": [KubernetesPod.costAnnotation: "-100"]]])
    }

    func delete(_ pod: KubernetesPod) async throws(ProvisionerError) {
        let response = try await send(EngineRequest("DELETE", path(of: pod)))
        if response.status != 404 { try response.checked() }
    }

    /// Throws if an autoscaler of Kubernetes sets the replicas too: each would undo the other's work.
    func requireNoAutoscaler() async throws(ProvisionerError) {
        let autoscalers = try await list(path("/apis/autoscaling/v2", "horizontalpodautoscalers")) {
            Optional($0)
        }
        for autoscaler in autoscalers {
            guard let target = autoscaler["spec"]?["scaleTargetRef"],
                target["kind"]?.string == "Deployment",
                target["name"]?.string == settings.deployment
            else { continue }
            let name = autoscaler["metadata"]?["name"]?.string ?? ""
            throw .failed(
                "kubernetes: the HorizontalPodAutoscaler \(name) also scales "
                    + "\(settings.deployment); delete it, or run the scaler with dry-run")
        }
    }

    /// Throws if the Deployment reports that it can't create pods.
    func requirePodCreation() async throws(ProvisionerError) {
        let response = try await send(EngineRequest("GET", deploymentPath)).checked()
        let failure = try response.json()["status"]?["conditions"]?.array?.first {
            $0["type"]?.string == "ReplicaFailure" && $0["status"]?.string == "True"
        }
        guard let message = failure?["message"]?.string else { return }
        let reason = "kubernetes: \(response.loggable(message))"
        let isQuota = message.split(separator: ":").contains(" exceeded quota")
        throw isQuota ? .exhausted(reason) : .failed(reason)
    }

    // MARK: Requests

    private func path(_ group: String, _ resource: String) -> String {
        "\(group)/namespaces/\(PercentEncoding.encode(namespace))/\(resource)"
    }

    private func path(of pod: KubernetesPod) -> String {
        path("/api/v1", "pods/\(PercentEncoding.encode(pod.name))")
    }

    private var deploymentPath: String {
        path("/apis/apps/v1", "deployments/\(settings.deployment)")
    }

    /// Reads all pages, which the API server takes from one snapshot.
    private func list<Item>(
        _ path: String, query: [(String, String)] = [], _ parse: (JSONValue) -> Item?
    ) async throws(ProvisionerError) -> [Item] {
        var items: [Item] = []
        var token = ""
        var restarts = 0
        while true {
            let paging =
                [("limit", "\(Self.pageSize)")] + (token.isEmpty ? [] : [("continue", token)])
            let response = try await send(EngineRequest("GET", path, query: query + paging))
            if response.status == 410, restarts < Self.listRestartsMax {
                items = []
                token = ""
                restarts += 1
                continue
            }
            let page = try response.checked().json()
            guard let values = page["items"]?.array else { throw response.invalid("has no items") }
            for value in values {
                guard let item = parse(value) else { throw response.invalid("has an invalid item") }
                items.append(item)
            }
            guard items.count <= Self.itemsMax else {
                throw response.invalid("has more than \(Self.itemsMax) items")
            }
            token = page["metadata"]?["continue"]?.string ?? ""
            if token.isEmpty { return items }
        }
    }

    /// - Returns: false after a conflict, or if the object is gone.
    private func patch(_ path: String, _ change: JSONValue, kind: String = "merge")
        async throws(ProvisionerError) -> Bool
    {
        let response = try await send(
            EngineRequest(
                "PATCH", path, headers: [("Content-Type", "application/\(kind)-patch+json")],
                json: change, isIdempotent: true))
        guard response.status != 404, response.status != 409 else { return false }
        try response.checked()
        return true
    }

    private func send(_ request: EngineRequest) async throws(ProvisionerError) -> EngineResponse {
        try await client.send(until: deadline) { _ throws(ProvisionerError) in
            // The kubelet replaces the token in this file before it expires.
            let token = try await EngineFile.text(settings.tokenFile)
            var request = request
            request.headers += [
                ("Authorization", "Bearer \(token)"), ("Accept", "application/json"),
            ]
            return request
        }
    }
}
