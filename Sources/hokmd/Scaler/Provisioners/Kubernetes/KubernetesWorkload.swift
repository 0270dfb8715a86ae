/// The Deployment of the servers at one moment, and the rules for its number of replicas.
/// docs/decisions/engines.md#kubernetes has the reasons.
struct KubernetesWorkload: Sendable {
    let replicas: Int
    /// The version that `replicas` was read from.
    let resourceVersion: String
    /// The pods that have not ended, terminating ones included.
    let pods: [KubernetesPod]

    /// The pods that count as replicas.
    private var active: [KubernetesPod] { pods.filter { !$0.isTerminating } }

    var named: [KubernetesPod] { active.filter { $0.instance != nil } }

    /// The pod for the next launch: a running one if possible. Two scalers choose the same.
    var nextUnnamed: KubernetesPod? {
        active.filter { $0.instance == nil }.min { one, other in
            one.isRunning != other.isRunning ? one.isRunning : one.name < other.name
        }
    }

    /// The number of replicas after a server's pod is removed.
    ///
    /// A failed launch keeps its replica. Otherwise a rollout of a broken image, or a node drain
    /// without room for new pods, would take one more working server away after each failure.
    func replicas(without pod: KubernetesPod, atLeast minimum: Int) -> Int {
        guard pod.hasServed else { return replicas }
        let others = named.count { $0.name != pod.name }
        return min(replicas, max(replicas - 1, others, minimum))
    }

    /// Whether Kubernetes removes no other server than this pod if the Deployment shrinks. It
    /// removes pods that are not ready first, and chooses among revisions regardless of their pods.
    func shrinksSafely(by pod: KubernetesPod) -> Bool {
        Set(active.map(\.templateHash)).count == 1
            && named.allSatisfy { $0.isReady || $0.name == pod.name }
    }

    /// The number of replicas with fewer pods that wait for a name; nil if none can be removed.
    ///
    /// In a rollout, Kubernetes answers each lower number by ending a server. So the number falls
    /// by one at a time, and only if no server is missing or about to leave.
    func replicasWithFewerSpares(atLeast minimum: Int, lacksServers: Bool) -> Int? {
        let needed = max(named.count, minimum)
        guard needed < replicas, let spare = nextUnnamed, spare.isRunning else { return nil }
        if shrinksSafely(by: spare) { return needed }
        let isLeaving = pods.contains { $0.isTerminating && $0.isReady }
        return lacksServers || isLeaving || !named.allSatisfy(\.isReady) ? nil : replicas - 1
    }
}
