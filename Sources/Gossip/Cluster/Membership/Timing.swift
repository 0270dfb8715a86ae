/// The durations and counts that control SWIM.
public struct Timing: Sendable {
    /// The probe period. One member is probed in each.
    public var period: Duration = .milliseconds(250)
    /// If `outage` or more members are suspected at one time, more than a single node has probably
    /// failed. Then `outageProbes` more members are probed in each period, for at least
    /// `outageMin`. This applies to clusters of at least `outageMembersMin` members, since it has
    /// shown no benefit in smaller ones.
    public var outage = 3
    public var outageMembersMin = 10
    public var outageProbes = 3
    public var outageMin: Duration = .seconds(3)
    /// Limits of the wait for an ack before the next try.
    public var timeoutMin: Duration = .milliseconds(20)
    public var timeoutMax: Duration = .milliseconds(100)
    /// The longest wait for an ack from another region. It covers a round trip of 500 ms.
    public var distantTimeoutMax: Duration = .milliseconds(600)
    /// The number of direct pings in one period.
    public var tries = 3
    /// The number of other members that also ping the target, and the number of pings that each of
    /// them sends.
    public var helpers = 3
    public var helperTries = 2
    /// The shortest duration of a suspicion is max(suspicionMin, suspicionScale · log10 N) for N
    /// members.
    public var suspicionMin: Duration = .milliseconds(800)
    public var suspicionScale: Duration = .milliseconds(600)
    /// A suspicion that no other member confirms lasts this many times as long. With
    /// `confirmations` further accusers it has the shortest duration.
    public var suspicionFactorMax = 4
    public var confirmations = 2
    /// A suspicion lasts only this long if the suspect's machine refuses this node's connection and
    /// a second member suspects it too. The process has ended then; the delay covers the remaining
    /// uncertainty.
    public var refusal: Duration = .milliseconds(100)
    /// How long a refused connection counts. After this time, the member has been silent for as
    /// long as any member must be before a view removes it.
    public var refusalMax: Duration = .seconds(1)
    /// The interval between packets of news while there is news to send.
    public var gossip: Duration = .milliseconds(100)
    public var gossipTargets = 3
    /// The greatest factor by which `gossipTargets` rises while there is more news than fits into a
    /// packet.
    public var gossipFactorMax = 3
    /// The news of one member is sent `retransmits · ⌈log10(N + 1)⌉` times (SWIM, section 4.1).
    public var retransmits = 4
    /// The interval between attempts to contact a failed member: this long for each present member,
    /// within the limits below. So the whole cluster makes about ten attempts a second, whatever
    /// its size.
    public var contactPerMember: Duration = .milliseconds(100)
    public var contactMin: Duration = .milliseconds(500)
    public var contactMax: Duration = .seconds(5)
    /// The intervals between attempts to contact the seeds, before and after this node has joined.
    /// Joining takes four packets in a row, so one attempt in four succeeds if a third of the
    /// packets is lost. After every ten failed attempts, the interval before joining grows by its
    /// initial value.
    public var seedsJoining: Duration = .milliseconds(100)
    public var seedsJoined: Duration = .seconds(5)
    /// The interval between regular exchanges of whole tables: this, or one second for each member
    /// if that is longer.
    public var pushPull: Duration = .seconds(60)
    /// The interval between synchronisations that a different table hash starts, and between the
    /// tries of one.
    public var sync: Duration = .milliseconds(100)
    public var syncTries = 3
    /// The longest time that a stream request may take.
    public var streamTimeout: Duration = .seconds(2)
    /// A node considers itself isolated if it receives no ack for this long although it has pinged
    /// several members.
    public var isolation: Duration = .seconds(1)
    /// If the machine is called later than this after its deadline, it assumes that the process was
    /// suspended.
    public var lateness: Duration = .milliseconds(100)
    /// The interval at which a leaving node repeats its leave message to members that have not
    /// acknowledged it, and the time after which it leaves without their acknowledgement.
    public var leaveRetry: Duration = .milliseconds(80)
    public var leaveMax: Duration = .milliseconds(1_200)
    /// How long the record of a member that left is kept.
    public var tombstone: Duration = .seconds(24 * 3_600)

    public init() {}

    /// How often each item of news is sent; see `retransmits`.
    func transmissions(among presentCount: Int) -> Int {
        var digits = 0
        var rest = presentCount
        while rest > 0 {
            digits += 1
            rest /= 10
        }
        return retransmits * digits
    }
}
