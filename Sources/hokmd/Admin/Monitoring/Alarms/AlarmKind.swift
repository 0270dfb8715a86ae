/// The alarms of this version. The raw values are the names that programs and alert rules use.
///
/// Each has a row in `AlarmDefinition`, and one in `docs/alarms.md`.
package enum AlarmKind: String, CaseIterable, Sendable {
    // Alarms of the cluster. Each node detects them itself.
    case isolated
    case nameTaken = "name_taken"
    case refused
    case noCluster = "no_cluster"
    case notJoined = "not_joined"
    case noQuorum = "no_quorum"
    case noServers = "no_servers"
    case noBalancers = "no_balancers"
    case noScaler = "no_scaler"
    case nodeFailed = "node_failed"
    case catchingUp = "catching_up"
    case votingDisabled = "mute_voter"
    case foundedApart = "founded_apart"
    case incompatibleVersion = "incompatible_version"
    case roomsUnreplicated = "rooms_unreplicated"
    case roomsPaused = "rooms_paused"
    case playersLockedOut = "players_locked_out"
    case serverErrors = "server_errors"
    case answersSlow = "answers_slow"
    case serverReplaced = "server_replaced"
    case policyOverridden = "policy_overridden"
    case serversNotSpread = "servers_not_spread"
    case singleLocation = "single_location"
    case migrationSlow = "migration_slow"
    case restoredCopy = "restored_copy"
    // Alarms of one node, which reports them to the others.
    case auditNotWritable = "audit_not_writable"
    case keyFileNotWritten = "key_file_not_written"
    case unlinked
    case diskSlow = "disk_slow"
    case diskLow = "disk_low"
    case storeNotWritable = "store_not_writable"
    case storeDiscarded = "store_discarded"
    case roomsNotStored = "rooms_not_stored"
    case roomsNotRestored = "rooms_not_restored"
    case leaseOver = "lease_over"
    case invariantBroken = "invariant_broken"
    case webhookFailing = "webhook_failing"
    case webhookWithoutSender = "webhook_without_sender"
    case webhookSecretRefused = "webhook_secret_refused"
    case resultsWaiting = "results_waiting"
    case resultsTooLarge = "results_too_large"
    case authKeysRefused = "auth_keys_refused"
    case authKeysMissing = "auth_keys_missing"
    case brandRefused = "brand_refused"
    case wordFilterRefused = "word_filter_refused"
    case certificateExpired = "certificate_expired"
    case certificateExpires = "certificate_expires"
    case configurationRefused = "configuration_refused"
    case restartNeeded = "restart_needed"
    // Alarms of the active scaler.
    case policyRefused = "policy_refused"
    case scalerNotSaved = "scaler_not_saved"
    case scalerLaunchesFail = "scaler_launches_fail"
    case scalerProvisionerSilent = "scaler_provisioner_silent"
    case scalerTerminationsFail = "scaler_terminations_fail"
    case scalerDrainSlow = "scaler_drain_slow"
    case scalerAuditFails = "scaler_audit_fails"
    case scalerBadRelease = "scaler_bad_release"
    case scalerForeignInstances = "scaler_foreign_instances"
    case scalerBudgetSpent = "scaler_budget_spent"
    case scalerBudgetBelowMinimum = "scaler_budget_below_minimum"
    case scalerAtMaximum = "scaler_at_maximum"
    case scalerPlayersCollapsed = "scaler_players_collapsed"
    case scalerFlapping = "scaler_flapping"
    case scalerMetricsMissing = "scaler_metrics_missing"
    case scalerEmergencyPersists = "scaler_emergency_persists"
    case scalerDNSFails = "scaler_dns_fails"

    /// The response time above which `answersSlow` has a cause. Players begin to notice it.
    package static let slowAnswerSeconds = 0.2

    /// The alarms that the scaler's state machine raises.
    package static let ofScaler = allCases.filter { $0.definition.logged != nil }

    private static let definitions = Dictionary(
        uniqueKeysWithValues: AlarmDefinition.all.map { ($0.kind, $0) })

    package var definition: AlarmDefinition {
        guard let definition = Self.definitions[self] else {
            preconditionFailure("every alarm has a definition")
        }
        return definition
    }

    package var severity: Alarm.Severity { definition.severity }
    package var raisedAfter: Duration { definition.raisedAfter }
    package var todo: String { definition.todo }

    /// The name in the scaler's own metric and log, such as `launches_fail`.
    package var nameInScaler: String { String(rawValue.trimmingPrefix("scaler_")) }
}
