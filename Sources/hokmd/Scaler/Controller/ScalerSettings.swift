internal import Gossip
internal import Provisioners

/// The settings of a scaler that are not part of its policy.
package struct ScalerSettings: Equatable, Sendable {
    package struct Machine: Equatable, Sendable {
        var name: String
        var seats: Int

        package init(name: String, seats: Int) {
            self.name = name
            self.seats = seats
        }
    }

    /// The name of an instance is this prefix and a number.
    package var namePrefix = LaunchedNode.serverPrefix
    /// Nil while the cluster has members of release 0.6.0.
    package var clusterID: UInt64?
    /// See `Provisioner.hasPrivateList`.
    package var hasPrivateList = true
    /// Whether the scaler only records its decisions and changes nothing, whatever the policy's
    /// mode is.
    package var isDryRun = false
    /// Whether the cluster is a copy, whose roster has the machines of its original. Its scaler is in a dry run.
    package var isCopy = false
    /// Whether the provisioner's versions are hokmd's releases, so that launched nodes can follow the scalers.
    package var launchesReleases = false
    /// Whether the provisioner can launch a given version. If it can't, a rollback launches the
    /// provisioner's default, which the operator should have set back to the former version.
    package var choosesVersion = false
    /// The share of the players that a launched server takes, as in `ClusterState.Server.share`.
    /// Used until a launched server has reported its own.
    package var launchedShare = 500_000.0
    /// Whether launched servers derive their capacity from limits that the scaler can't see.
    package var isLaunchedShareGuessed = false
    /// The scaler's machine with the players that it can carry; nil unless the servers are launched there.
    package var machine: Machine?
    /// Whether each launch gets a `LaunchTicket`.
    package var invites = false
    /// Whether the balancers' player ports need TLS.
    package var playersUseTLS = false
    /// Interval between two decisions.
    package var decideEvery = Duration.seconds(1)
    /// Interval between two requests for the provisioner's list.
    package var listEvery = Duration.seconds(5)
    /// For how long after its launch the provisioner's list may lack a server.
    package var listedWithin = Duration.zero
    /// The scaler does not act if its last list is older than this: it would not see the results of
    /// its actions.
    package var listStaleAfter = Duration.seconds(30)
    /// A scaler does not take over until it has received nothing for this time from scalers with
    /// lower ids.
    package var yieldFor = Duration.seconds(3)
    /// A scaler that begins to act may not know all members yet. For this time, it does not treat
    /// an unknown member as gone.
    package var meetWithin = Duration.seconds(10)
    /// An action without an answer is repeated after this time.
    package var outcomeWithin = Duration.seconds(30)
    /// Wait after a failed action before the next attempt. It doubles with each failure, up to
    /// `retryMax`.
    package var retryFirst = Duration.seconds(2)
    package var retryMax = Duration.seconds(60)
    /// An unreachable server may still run rooms together with its successor, which by default
    /// waits this long for it. The scaler does not end the server before.
    package var lostFor = Duration.seconds(660)
    /// A server that left without a request from the scaler may be restarting. Ending it earlier than this could
    /// end its next run.
    package var returnsWithin = Duration.seconds(15)
    /// A node that was ready is awaited for so long, as a reboot or an upgrade takes; see `Absentees`. It is zero
    /// where a replacement costs next to nothing.
    package var restartsWithin = Duration.zero
    /// Where the provisioner has its machines.
    var scope: ProvisionerScope?
    /// How many kinds of machines the provisioner can launch: that of its command, and its alternatives.
    package var launchChoices = 1
    /// A drain that takes longer raises an alarm. It is never aborted.
    package var drainAlarmAfter = Duration.seconds(600)
    /// Interval at which a decision is recorded even if nothing changed.
    package var recordEvery = Duration.seconds(60)

    package init() {}

    /// The start of the names that show this cluster's ID; nil if it has none.
    ///
    /// A name is all that an operator's script must keep. Six digits leave it a name that release 0.6.0 accepts.
    var ownPrefix: String? { clusterID.map { "\(namePrefix)\(100_000 + $0 % 900_000)" } }

    /// The start of the next name.
    var launchPrefix: String { hasPrivateList ? namePrefix : ownPrefix ?? namePrefix }

    /// The number in a name of the kind that the next launch gets.
    func serial(of id: InstanceID) -> UInt64? {
        // A longer number begins with the ID of a cluster.
        id.serial(prefix: launchPrefix).flatMap {
            launchPrefix != namePrefix || $0 < 1_000_000 ? $0 : nil
        }
    }
}

extension ProvisionerPlan {
    /// The scaler's default settings, adjusted to what this provisioner can do.
    package var scalerSettings: ScalerSettings {
        var settings = ScalerSettings()
        settings.scope = scope
        settings.outcomeWithin = max(settings.outcomeWithin, answersWithin)
        switch self {
        case .process, .systemd: break
        case .command, .docker, .kubernetes, .ecs, .nomad: settings.hasPrivateList = false
        }
        switch self {
        // Listing the processes of this machine costs very little.
        case .process: settings.listEvery = .seconds(1)
        case .command(let script):
            settings.launchChoices = script.choices.count
            settings.launchesReleases = script.hasVersionedPackage
            settings.restartsWithin = .seconds(120)
            settings.choosesVersion = true
            settings.invites = true
            // The lists of clouds are eventually consistent.
            settings.listedWithin = .seconds(120)
        case .systemd, .nomad: break
        case .docker(let engine):
            settings.choosesVersion = engine.image.version != nil
            // A list takes the engine about a millisecond.
            settings.listEvery = .seconds(2)
        // An image's tag need not be the version that its server reports.
        case .kubernetes: settings.choosesVersion = false
        // Fargate may take half a minute from StopTask until it reports that the container exited.
        case .ecs: settings.outcomeWithin = max(settings.outcomeWithin, .seconds(60))
        }
        return settings
    }
}
