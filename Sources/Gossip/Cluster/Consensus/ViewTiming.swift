internal import Core

/// The durations that `ViewMachine` uses.
public struct ViewTiming: Sendable {
    /// How long a member must have been silent before a view removes it, however gossip found that
    /// it failed.
    public var silence: Duration = .seconds(1)
    /// The same for a member whose machine refused this node's connection, which shows that the
    /// process has ended.
    public var refusal: Duration = .milliseconds(200)
    /// A node that the view lists and gossip does not know counts as gone after this time: by then
    /// a record of it would have arrived.
    public var absence: Duration = .seconds(10)
    /// How long a new member must have been present without interruption before it may become a
    /// voter. Without this limit, a server that crashes repeatedly, each time under a new name,
    /// would leave dead voters faster than they can be replaced. A replacement takes `silence` and
    /// a few views.
    public var stability: Duration = .seconds(3)
    /// A machine that is called this long after its deadline was suspended, or its clock jumped.
    public var lateness: Duration = .milliseconds(400)
    /// How long a proposal waits that removes no server, so that one view can add several new
    /// members.
    public var batching: Duration = .milliseconds(100)
    /// The time from a view to the next step of a `WeightRamp`. The servers have replicated a small
    /// step by then, and a CPU quota has been renewed four times.
    public var rampPause: Duration = .milliseconds(400)
    /// How long each voter waits for the voters with lower ids to propose. The lowest present voter
    /// proposes at once, the second after this time, the third after twice this time, and so on.
    public var stagger: Duration = .milliseconds(500)
    /// The time between requests to voters that have not answered.
    public var resend: Duration = .milliseconds(250)
    /// The time before voters that disagreed receive the request again, since they may only have
    /// detected the failure later. It doubles with later repetitions, up to `resend`.
    public var retry: Duration = .milliseconds(25)
    /// How long a new view waits for the disk. After this time it is in force without being on
    /// disk, and the node announces that its disk is slow or hangs.
    public var diskWaitMax: Duration = .milliseconds(500)
    /// The unit of the random delay after an attempt that was outbid: the node waits 1–4 times
    /// this.
    public var backoff: Duration = .milliseconds(100)
    /// The interval at which a node sends its view number to a random member; `gossipJoining`
    /// applies while the node has no view.
    public var gossip: Duration = .seconds(1)
    public var gossipJoining: Duration = .milliseconds(200)
    /// How long a new node is not ready because the voters need it. It MUST cover `stability` and a view.
    public var voteWaitMax: Duration = .seconds(10)
    /// How long a node searches for a larger cluster before it runs alone. It MUST cover two contacts of
    /// the `Reconnector`.
    public var clusterSearch: Duration = .seconds(2)
    /// How long each survivor must have been without a majority before a recovery. Meanwhile gossip
    /// contacts the failed members again, and a service manager restarts dead processes.
    public var recoveryWait: Duration = .seconds(10)
    /// How long a recovery waits for the answers of the survivors.
    public var recoveryAnswerMax: Duration = .seconds(3)
    /// How long a removed server counts as departed if it has not certainly ended. It MUST cover the
    /// lease of its rooms, 120 s, and the time that the server takes to notice a cut.
    public var departure: Duration = .seconds(150)

    public init() {}

    /// How long to wait before voters that disagreed receive the request again. The first eight
    /// repetitions use the shortest time.
    func retryDelay(afterDisagreements count: Int) -> Duration {
        retryDelay(doublings: max(0, count - 8))
    }

    func retryDelay(doublings: Int) -> Duration {
        Backoff(from: retry, upTo: resend).wait(after: doublings)
    }
}
