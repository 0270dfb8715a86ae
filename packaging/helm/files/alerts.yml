# Written by packaging/kubernetes/generate from packaging/monitoring/alerts.yml.
groups:
  - name: hokmd
    rules:
      - alert: HokmdAllDown
        # Service discovery drops the targets of ended containers. Such a cluster is remembered for an hour.
        expr: >-
          max by (job, namespace, cluster) (max_over_time(up{job="hokmd"}[1h]))
          unless max by (job, namespace, cluster) (up{job="hokmd"}) == 1
          or absent_over_time(up{job="hokmd"}[1h])
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No hokmd answers
          description: No player can connect. Look at `systemctl status hokmd` and its journal on every node.

      - alert: HokmdDown
        expr: up{job="hokmd"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: Its rooms go on elsewhere. `hokmd status` on another node says what they miss.

      - alert: HokmdNodeFailed
        expr: max by (job, namespace, cluster) (hokmd_alarm_active{alarm="node_failed"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A node of the cluster failed
          description: "`hokmd status` names it. Start it again, or give up on it with `hokmd forget NODE`."

      - alert: HokmdNotReady
        expr: max by (job, namespace, cluster, node) (hokmd_node_ready) == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} is up and cannot do its work"
          description: "`/readyz` has the reason."

      - alert: HokmdNoQuorum
        expr: max by (job, namespace, cluster, node) (hokmd_node_quorum) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} sees no majority of the voters"
          description: Whole pairs play on, but no node joins, no room moves and the scaler rests. Bring back the voters that `hokmd status` names, or run `hokmd recover` if they are gone for good.

      - alert: HokmdRoomsWithoutCopy
        # A single node with a state-dir raises no such alarm.
        expr: >-
          max by (job, namespace, cluster, node) (hokmd_node_rooms_unreplicated) > 0
          unless on (job, namespace, cluster) max by (job, namespace, cluster) (hokmd_alarm_active{alarm="rooms_unreplicated"}) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} rooms on {{ $labels.node }} have no copy"
          description: They end if that node does. Start another server.

      - alert: HokmdRoomsPaused
        expr: max by (job, namespace, cluster, node) (hokmd_node_rooms_paused) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} rooms on {{ $labels.node }} cannot go on"
          description: Their partner is out of reach, and no majority of voters has replaced it.

      - alert: HokmdRoomsLost
        # Where both servers are gone, the gateways of the players tell. After a restart of all, the scaler does.
        expr: >-
          sum by (job, namespace, cluster) (
            max by (job, namespace, cluster, node) (increase(hokmd_node_gateway_loss_notices_total[10m]))) > 0
          or sum by (job, namespace, cluster) (
            max by (job, namespace, cluster, node) (increase(hokmd_node_rooms_lost_total[10m]))) > 0
          or max by (job, namespace, cluster) (hokmd_cluster_rooms_lost_today)
          - max by (job, namespace, cluster) (hokmd_cluster_rooms_lost_today offset 10m) > 0
        labels: {severity: critical}
        annotations:
          summary: Rooms ended because owner and successor were both gone
          description: Players were told. Consider `replicas` 3, and zones.

      - alert: HokmdFlapping
        expr: >-
          max by (job, namespace, cluster, node) (changes(hokmd_node_view_number[15m]) > 6
          or increase(hokmd_node_gossip_refutations_total[15m]) > 10)
        labels: {severity: warning}
        annotations:
          summary: Members come and go
          description: A node or a network is at its limit. Look at `hokmd members` and at CPU and packet loss.

      - alert: HokmdErrors
        expr: >-
          sum by (job, namespace, cluster) (
            max by (job, namespace, cluster, node, reason) (rate(hokmd_node_gateway_refusals_total{reason!~"idle|silent"}[5m])))
          / (sum by (job, namespace, cluster) (
            max by (job, namespace, cluster, node) (rate(hokmd_node_gateway_messages_total[5m])))
          + sum by (job, namespace, cluster) (
            max by (job, namespace, cluster, node) (rate(hokmd_node_gateway_requests_total[5m])))) > 0.05
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of what players send is refused"
          description: "`hokmd_gateway_refusals_total` has the reasons, the log has one line of each."

      - alert: HokmdScalingFailed
        expr: >-
          max by (job, namespace, cluster, node, outcome) (increase(hokmd_node_scaler_actions_total{outcome="failed"}[10m])) > 0
        labels: {severity: critical}
        annotations:
          summary: The scaler could not do what it decided
          description: "`hokmd status` and the log say what and why."

      - alert: HokmdScalerAlarm
        expr: >-
          max by (job, namespace, cluster, node, alarm) (hokmd_node_scaler_alarms{alarm=~"launches_fail|provisioner_silent|audit_fails|dns_fails"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The scaler on {{ $labels.node }} needs an operator: {{ $labels.alarm }}"
          description: Until then there may be too few servers. `hokmd status` has the details, docs/alarms.md what to do.

      - alert: HokmdScalerWarning
        expr: >-
          max by (job, namespace, cluster, node, alarm) (hokmd_node_scaler_alarms{alarm=~"terminations_fail|drain_slow|bad_release|foreign_instances"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The scaler on {{ $labels.node }} has a problem: {{ $labels.alarm }}"
          description: "`hokmd status` has the details, docs/alarms.md what to do."

      - alert: HokmdPlayersLockedOut
        # The alarm has already waited for a minute.
        expr: max by (job, namespace, cluster) (hokmd_alarm_active{alarm="players_locked_out"}) > 0
        labels: {severity: critical}
        annotations:
          summary: Players cannot return to their seats
          description: More than 5 % of resumes fail. Bring failed servers back, and check the balancers' links to them.

      - alert: HokmdServerErrors
        # The alarm already covers a minute.
        expr: max by (job, namespace, cluster) (hokmd_alarm_active{alarm="server_errors"}) > 0
        labels: {severity: critical}
        annotations:
          summary: Players get errors because servers are full or out of reach
          description: More than 5 % of the requests end so. Add servers, or bring failed ones back.

      - alert: HokmdAvailability
        expr: >-
          sum by (job, namespace, cluster) (
            max by (job, namespace, cluster, node, outcome) (rate(hokmd_node_gateway_answers_total{outcome="missed"}[1h])))
          / sum by (job, namespace, cluster) (
            max by (job, namespace, cluster, node, outcome) (rate(hokmd_node_gateway_answers_total[1h]))) > 0.001
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The availability of the last hour is below 99.9 %
          description: "{{ $value | humanizePercentage }} of moves and seat requests were not served within a second. The dashboard's events show failures."

      - alert: HokmdAvailabilityFalls
        # At 1.44 %, an hour uses a fiftieth of what 99.9 % allows in 30 days. The short window ends the alert soon.
        expr: >-
          sum by (job, namespace, cluster) (
            max by (job, namespace, cluster, node, outcome) (rate(hokmd_node_gateway_answers_total{outcome="missed"}[5m])))
          / sum by (job, namespace, cluster) (
            max by (job, namespace, cluster, node, outcome) (rate(hokmd_node_gateway_answers_total[5m]))) > 0.0144
          and sum by (job, namespace, cluster) (
            max by (job, namespace, cluster, node, outcome) (rate(hokmd_node_gateway_answers_total{outcome="missed"}[1h])))
          / sum by (job, namespace, cluster) (
            max by (job, namespace, cluster, node, outcome) (rate(hokmd_node_gateway_answers_total[1h]))) > 0.0144
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanizePercentage }} of moves and seat requests are not served within a second"
          description: "`hokmd status` shows failed, full and slow servers."

      - alert: HokmdShortOfSeats
        expr: max by (job, namespace, cluster) (hokmd_cluster_players + hokmd_cluster_waiting_players - hokmd_cluster_seats) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "There are {{ $value }} more players than seats"
          description: The scaler's last decision in `hokmd status` shows why there are no more servers.

      - alert: HokmdPolicyOverridden
        expr: max by (job, namespace, cluster) (hokmd_alarm_active{alarm="policy_overridden"}) > 0
        labels: {severity: info}
        annotations:
          summary: An operator switched the scaling policy
          description: "`hokmd status` shows who, and until when. To keep the policy, select it in the policy file."

      - alert: HokmdSingleLocation
        expr: max by (job, namespace, cluster) (hokmd_alarm_active{alarm="single_location"}) > 0
        labels: {severity: info}
        annotations:
          summary: All servers are on one machine or in one zone
          description: Its failure stops every room. If games must survive that, add servers elsewhere.

      - alert: HokmdServerReplaced
        expr: max by (job, namespace, cluster) (hokmd_alarm_active{alarm="server_replaced"}) > 0
        labels: {severity: info}
        annotations:
          summary: A server failed, and the cluster has enough servers again
          description: "`hokmd status` names it. Look for the reason in its log."

      - alert: HokmdBudgetForecast
        expr: max by (job, namespace, cluster, currency) (hokmd_node_scaler_cost_forecast > hokmd_node_scaler_budget)
        for: 15m
        labels: {severity: info}
        annotations:
          summary: "Today's servers are expected to cost {{ $value | humanize }} {{ $labels.currency }}"
          description: That is more than `budgetPerDay`. `hokmd cost` shows whether another policy is cheaper.

      - alert: HokmdBudgetSpent
        expr: max by (job, namespace, cluster) (hokmd_alarm_active{alarm="scaler_budget_spent"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The day's budget for servers is spent
          description: Raise `budgetPerDay` in the policy if players need more servers before midnight UTC.

      - alert: HokmdAtMaximum
        expr: max by (job, namespace, cluster) (hokmd_alarm_active{alarm="scaler_at_maximum"}) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: More servers are needed than the policy allows
          description: Raise `limits.max` in the policy, or new players may find no seat.

      - alert: HokmdPlayersCollapsed
        expr: max by (job, namespace, cluster) (hokmd_alarm_active{alarm="scaler_players_collapsed"}) > 0
        labels: {severity: critical}
        annotations:
          summary: Many players left at once
          description: Look for what drove them away, such as a network, a proxy or a release. No server is removed meanwhile.

      - alert: HokmdPolicyRefused
        expr: >-
          max by (job, namespace, cluster, node) (increase(hokmd_node_policy_loads_total{outcome="refused"}[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "A scaling policy was refused on {{ $labels.node }}"
          description: The one before stays in force. `hokmd policy check FILE` says the line and the reason.

      - alert: HokmdNoScaler
        expr: max by (job, namespace, cluster) (hokmd_alarm_active{alarm="no_scaler"}) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: No scaler acts
          description: No server is added, replaced or removed. `hokmd status` has the reason.

      - alert: HokmdAlarm
        # Those without a rule of their own.
        expr: >-
          max by (job, namespace, cluster, alarm, severity) (hokmd_alarm_active{alarm=~"isolated|name_taken|refused|no_cluster|not_joined|no_servers|no_balancers|unlinked|catching_up|mute_voter|incompatible_version|founded_apart|answers_slow|servers_not_spread|migration_slow|restored_copy|disk_slow|disk_low|store_not_writable|store_discarded|rooms_not_stored|rooms_not_restored|lease_over|key_file_not_written|certificate_expired|configuration_refused|restart_needed|invariant_broken|webhook_failing|webhook_without_sender|results_waiting|results_too_large|webhook_secret_refused|auth_keys_refused|auth_keys_missing|brand_refused|word_filter_refused|scaler_budget_below_minimum|scaler_flapping|scaler_metrics_missing|scaler_emergency_persists|scaler_not_saved"})
          > 0
        for: 2m
        annotations:
          summary: "The cluster has an alarm: {{ $labels.alarm }}"
          description: "`hokmd status` has the details, docs/alarms.md what to do."

      - alert: HokmdSlow
        expr: >-
          histogram_quantile(0.99, sum by (job, namespace, cluster, le) (
            max by (job, namespace, cluster, node, le) (rate(hokmd_node_commit_seconds_bucket[5m])))) > 0.2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "One move in a hundred takes longer than {{ $value | humanizeDuration }}"
          description: Look at the CPU of the servers and the round trip between them.

      - alert: HokmdBusy
        expr: >-
          max by (job, namespace, cluster, node) (rate(hokmd_node_process_cpu_seconds_total[5m]) > 0.9 * hokmd_node_cpu_limit_cores
          or rate(hokmd_node_process_cpu_seconds_total[5m]) > 0.9)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} uses {{ $value | humanize }} cores"
          description: A server runs its rooms on one core, or on less under a CPU limit. Add an instance, or let the scaler.

      - alert: HokmdDescriptors
        expr: max by (job, namespace, cluster, node) (hokmd_node_process_open_fds / hokmd_node_process_max_fds > 0.8)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} is at {{ $value | humanizePercentage }} of its descriptors"
          description: Raise LimitNOFILE of the unit.

      - alert: HokmdMemory
        # The scaler aims at up to 75 % of the limit.
        expr: >-
          max by (job, namespace, cluster, node) (hokmd_node_process_resident_memory_bytes > 0.85 * hokmd_node_memory_limit_bytes
          or hokmd_node_process_resident_memory_bytes > 1.5e9)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} occupies {{ $value | humanize1024 }}B"
          description: That is over 85 % of its limit, or more than 20,000 connections and their rooms should need.

      - alert: HokmdFull
        expr: >-
          sum by (job, namespace, cluster) (max by (job, namespace, cluster, node) (hokmd_node_players))
          / sum by (job, namespace, cluster) (
            max by (job, namespace, cluster, node) (hokmd_node_players_max)) > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of all seats are taken"
          description: New players wait soon. Add an instance, or raise `capacity`.

      - alert: HokmdPlayersWait
        expr: sum by (job, namespace, cluster) (max by (job, namespace, cluster, node) (hokmd_node_queue_players)) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} players have been waiting for a table"
          description: No server has room.

      - alert: HokmdCertificateExpires
        expr: max by (job, namespace, cluster) (hokmd_alarm_active{alarm="certificate_expires"}) > 0
        labels: {severity: warning}
        annotations:
          summary: A certificate is overdue for renewal
          description: Renew it. `hokmd status` names the node and the time.

      - alert: HokmdAuditStopped
        expr: max by (job, namespace, cluster, node) (hokmd_node_audit_writable) == 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} cannot write its audit log"
          description: Games go on, operators' actions are refused. Make room on its disk.
