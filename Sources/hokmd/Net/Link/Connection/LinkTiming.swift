/// The intervals and timeouts of links.
public struct LinkTiming: Equatable, Sendable {
    /// A node that sent nothing on a link for this time sends a ping. Both sides do this, so pings
    /// need no answer.
    public var pingInterval: Duration = .milliseconds(200)
    /// A link ends if nothing was received for this time, which is three ping intervals.
    public var silenceMax: Duration = .milliseconds(600)
    /// The time between the pings of a quiet link, which ends after two such times of silence.
    public var quietInterval: Duration = .seconds(15)
    /// The timeouts for TCP, for TLS and for the hello.
    public var connectMax: Duration = .seconds(1)
    public var handshakeMax: Duration = .seconds(2)
    public var helloMax: Duration = .seconds(1)
    /// A node that has failed twice to link allows so many times as long for TLS and the hello, and so
    /// does the accepting side. Otherwise nodes that lack CPU would repeat their handshakes for ever,
    /// since each round of attempts makes the next one late.
    public static let patience = 4
    /// The wait before another attempt. It starts at `retryMin` and doubles up to `retryMax`. Each
    /// wait is a random value between half of that and all of it.
    public var retryMin: Duration = .milliseconds(10)
    public var retryMax: Duration = .seconds(1)
    /// A link that lasted this long counts as a success, and the next wait starts at `retryMin`
    /// again.
    public var steady: Duration = .seconds(1)
    /// The time without a link after which a path counts as broken (`PathHealth`). Gossip finds a
    /// dead server sooner.
    public var brokenAfter: Duration = .milliseconds(2_500)
    /// How long a link must last before a broken path has healed: at first, and at most.
    public var healedMin: Duration = .seconds(2)
    public var healedMax: Duration = .seconds(30)
    /// After a link that lasted this long, `healedMin` applies again.
    public var forgivenAfter: Duration = .seconds(600)
    /// The time between two pings that fill a packet. Without them, an idle link would not show that
    /// large packets vanish.
    public var largePingInterval: Duration = .seconds(5)
    /// The minimum time between two checks of the deadlines.
    public var tick: Duration = .milliseconds(10)
    /// If a deadline is checked later than this, the machine assumes that the event loop was not
    /// running.
    public var lateness: Duration = .milliseconds(100)
    /// How long the last frames of an orderly end may take.
    public var lingerMax: Duration = .milliseconds(500)

    /// - Parameter region: this node's region; empty if it has none. A node in a region allows for links to other
    ///   ones, where TCP needs a long round trip to repeat a lost segment.
    public init(region: String = "") {
        guard !region.isEmpty else { return }
        silenceMax *= 2
        connectMax *= 2
        helloMax *= 2
        brokenAfter *= 2
    }

    /// These times with `patience` for the hello. `LinkTLS` applies it to the handshake.
    package var lenient: LinkTiming {
        var timing = self
        timing.helloMax *= Self.patience
        return timing
    }
}
