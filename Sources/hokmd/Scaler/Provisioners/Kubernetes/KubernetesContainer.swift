internal import JSON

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
