internal import Core
internal import JSON

/// The fields of a server's pod that the `kubernetes` provisioner uses.
struct KubernetesPod: Sendable {
    let name: String
    let resourceVersion: String
    /// Nil while the pod waits for a name.
    let instance: InstanceID?
    let launchedAt: Moment?
    /// Identifies the revision of the Deployment that the pod belongs to.
    let templateHash: String?
    let container: KubernetesContainer?
    let isRunning: Bool
    let hasEnded: Bool
    let isTerminating: Bool
    let isReady: Bool
    /// Whether the startup probe has passed, which means that the server was ready once.
    let hasServed: Bool

    /// The pod reads its server's name from this label.
    static let instanceLabel = "hokmd/instance"
    /// When the pod got its name, in seconds since 1970. It may have been created long before.
    static let launchAnnotation = "hokmd/launched-at"
    /// The image that a launch has put in the place of the template's. A container that began before
    /// this annotation existed starts no server.
    static let imageAnnotation = "hokmd/image"
    /// The pod reads further environment variables from this annotation.
    static let optionsAnnotation = "hokmd/options"
    /// Of equally ready pods, a ReplicaSet removes those with the lowest cost. The default is 0.
    static let costAnnotation = "controller.kubernetes.io/pod-deletion-cost"

    init?(_ pod: JSONValue) {
        guard let metadata = pod["metadata"], let name = metadata["name"]?.string,
            let resourceVersion = metadata["resourceVersion"]?.string
        else { return nil }
        self.name = name
        self.resourceVersion = resourceVersion
        let label = metadata["labels"]?[Self.instanceLabel]?.string ?? ""
        instance = label.isEmpty ? nil : InstanceID(label)
        let seconds = metadata["annotations"]?[Self.launchAnnotation]?.string ?? ""
        launchedAt = UInt32(seconds).map { Moment(seconds: Int64($0)) }
        templateHash = metadata["labels"]?["pod-template-hash"]?.string
        container = KubernetesContainer(podSpec: pod["spec"])
        isTerminating = metadata["deletionTimestamp"]?.string != nil

        let status = pod["status"]
        let phase = status?["phase"]?.string
        isRunning = phase == "Running"
        hasEnded = phase == "Succeeded" || phase == "Failed"
        isReady = (status?["conditions"]?.array ?? []).contains {
            $0["type"]?.string == "Ready" && $0["status"]?.string == "True"
        }
        let containers = status?["containerStatuses"]?.array ?? []
        hasServed = !containers.isEmpty && containers.allSatisfy { $0["started"]?.bool == true }
    }
}

/// The container of a pod that runs hokmd.
struct KubernetesContainer: Sendable {
    let name: String
    let image: ContainerImage

    /// Chooses the container called `hokmd`, or else the first. A service mesh adds others.
    init?(podSpec: JSONValue?) {
        let all = podSpec?["containers"]?.array ?? []
        guard let own = all.first(where: { $0["name"]?.string == "hokmd" }) ?? all.first,
            let name = own["name"]?.string,
            let image = own["image"]?.string.flatMap(ContainerImage.init)
        else { return nil }
        self.name = name
        self.image = image
    }
}
