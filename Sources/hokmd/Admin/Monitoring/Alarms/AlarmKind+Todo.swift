extension AlarmKind {
    package static let recoveryAdvice = "If they are gone for good, run `hokmd recover`."

    /// What the operator should do, unless the cause has more specific advice.
    package var todo: String {
        switch self {
        case .isolated: "Check its network: UDP and TCP, both ways."
        case .nameTaken: "Stop one of the two nodes."
        case .refused: "Correct the option or release that the reason names."
        case .noCluster: "Check join, bootstrap-expect, and the cluster's name and key."
        case .noQuorum: "Bring the missing voters back. " + Self.recoveryAdvice
        case .noServers: "Start a server."
        case .noBalancers: "Start a node of mode balancer or all."
        case .settingsDiffer:
            "Give all nodes the same values and files, and restart the changed ones."
        case .certificateExpired, .certificateExpires:
            "Renew it. After `hokmd https`, run `sudo certbot renew` and read its error."
        case .restartNeeded: "Restart the node, or undo the change and reload."
        case .noScaler: "Start a node with --mode scaler."
        case .nodeFailed: "Restart the node, or remove it with `hokmd forget`."
        case .serverReplaced: "Look for the reason in the log of each failed server."
        case .votingDisabled: "Repair the disk and start the node again."
        case .foundedApart:
            "Move the nodes of the newer cluster with `hokmd invite` and `hokmd join --force`."
        case .incompatibleVersion: "Run at most two consecutive releases in a cluster."
        case .roomsUnreplicated: "Start another server."
        case .roomsPaused: "Bring that server back. The rooms then continue by themselves."
        case .playersLockedOut: "Bring failed servers back, and check the balancers' links to them."
        case .serverErrors: "Add servers if they are full, or bring failed ones back."
        case .answersSlow: "Check the CPU of the servers and the network between them."
        case .policyOverridden: "To keep this policy, select it in the policy file."
        case .serversNotSpread: "Start a server elsewhere, with another zone."
        case .singleLocation: "If games must go on then, add servers elsewhere."
        case .migrationSlow: "`hokmd status` on each node with a state-dir shows what it waits for."
        case .auditNotWritable, .scalerAuditFails:
            "Free the disk of the audit log, or correct its permissions."
        case .keyFileNotWritten: "Write the key into the key-file, then reload."
        case .unlinked: "Open the link ports between the two servers."
        case .diskSlow: "Move the state-dir to a faster disk, or take other load off this one."
        case .storeNotWritable: "Free or repair that disk. The node then continues by itself."
        case .storeDiscarded:
            "Find out why. The file stays with the ending .old; only rooms that no other node has are lost."
        case .roomsNotStored: "Bring a node with a working state-dir back within reach."
        case .roomsNotRestored:
            "Run `hokmd forget NODE` for each one that has ended, or wait 150 s."
        case .leaseOver: "Bring the missing voters back, or repair the network."
        case .invariantBroken: "Report it with the log line `room broke an invariant`."
        case .webhookFailing: "Repair the site or webhook-url; `hokmd webhooks test` checks both."
        case .webhookWithoutSender: "Set webhook-url on every node that has a state-dir."
        case .webhookSecretRefused, .authKeysRefused, .brandRefused: "Correct the file."
        case .resultsWaiting: "Bring the nodes with a state-dir back, or repair their disks."
        case .resultsTooLarge:
            "Raise results-size, get the events delivered, or run `hokmd webhooks give-up`."
        case .policyRefused: "Correct that line of the policy file."
        case .scalerNotSaved: "Free the disk of the state-dir."
        case .scalerLaunchesFail: "Check the provisioner, and the logs of the launched servers."
        case .scalerProvisionerSilent: "Check the provisioner's command and its permissions."
        case .scalerTerminationsFail: "End the server by hand."
        case .scalerDrainSlow: "Look at its rooms with `hokmd rooms`."
        case .scalerBadRelease: "Look at the logs of the servers of that version."
        case .scalerForeignInstances: "Let the provisioner list only the scaler's servers."
        case .scalerBudgetSpent: "Raise budgetPerDay, or wait for midnight UTC."
        case .scalerBudgetBelowMinimum: "Raise budgetPerDay, or lower limits.min."
        case .scalerAtMaximum: "Raise limits.max in the policy."
        case .scalerPlayersCollapsed: "Check the network, the proxies and the latest release."
        case .scalerFlapping: "Widen hold, band or cooldown in the policy."
        case .scalerMetricsMissing: "Check the links between the servers and the scaler."
        }
    }
}
