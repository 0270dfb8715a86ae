# Written by packaging/kubernetes/generate. Change it with a patch in your overlay.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: hokmd
  labels:
    app.kubernetes.io/name: hokmd
    app.kubernetes.io/instance: "hokmd"
spec:
  groups:
  - name: hokmd
    rules:
    - alert: HokmdAllDown
      annotations:
        description: No player can connect. Look at `systemctl status hokmd` and its
          journal on every node.
        summary: No hokmd answers
      expr: max by (job, namespace, cluster) (max_over_time(up{job="hokmd"}[1h])) unless
        max by (job, namespace, cluster) (up{job="hokmd"}) == 1 or absent_over_time(up{job="hokmd"}[1h])
      for: 1m
      labels:
        severity: critical
    - alert: HokmdDown
      annotations:
        description: Its rooms go on elsewhere. `hokmd status` on another node says
          what they miss.
        summary: '{{ $labels.instance }} does not answer'
      expr: up{job="hokmd"} == 0
      for: 1m
      labels:
        severity: warning
    - alert: HokmdNodeFailed
      annotations:
        description: '`hokmd status` names it. Start it again, or give up on it with
          `hokmd forget NODE`.'
        summary: A node of the cluster failed
      expr: max by (job, namespace, cluster) (hokmd_alarm_active{alarm="node_failed"})
        > 0
      for: 1m
      labels:
        severity: warning
    - alert: HokmdNotReady
      annotations:
        description: '`/readyz` has the reason.'
        summary: '{{ $labels.node }} is up and cannot do its work'
      expr: max by (job, namespace, cluster, node) (hokmd_node_ready) == 0
      for: 2m
      labels:
        severity: warning
    - alert: HokmdNoQuorum
      annotations:
        description: Whole pairs play on, but no node joins, no room moves and the scaler
          rests. Bring back the voters that `hokmd status` names, or run `hokmd recover`
          if they are gone for good.
        summary: '{{ $labels.node }} sees no majority of the voters'
      expr: max by (job, namespace, cluster, node) (hokmd_node_quorum) == 0
      for: 30s
      labels:
        severity: critical
    - alert: HokmdRoomsWithoutCopy
      annotations:
        description: They end if that node does. Start another server.
        summary: '{{ $value }} rooms on {{ $labels.node }} have no copy'
      expr: max by (job, namespace, cluster, node) (hokmd_node_rooms_unreplicated) >
        0 unless on (job, namespace, cluster) max by (job, namespace, cluster) (hokmd_alarm_active{alarm="rooms_unreplicated"})
        == 0
      for: 5m
      labels:
        severity: warning
    - alert: HokmdRoomsPaused
      annotations:
        description: Their partner is out of reach, and no majority of voters has replaced
          it.
        summary: '{{ $value }} rooms on {{ $labels.node }} cannot go on'
      expr: max by (job, namespace, cluster, node) (hokmd_node_rooms_paused) > 0
      for: 1m
      labels:
        severity: critical
    - alert: HokmdRoomsLost
      annotations:
        description: Players were told. Consider `replicas` 3, and zones.
        summary: Rooms ended because owner and successor were both gone
      expr: |-
        sum by (job, namespace, cluster) (
          max by (job, namespace, cluster, node) (increase(hokmd_node_gateway_loss_notices_total[10m]))) > 0
        or sum by (job, namespace, cluster) (
          max by (job, namespace, cluster, node) (increase(hokmd_node_rooms_lost_total[10m]))) > 0
        or max by (job, namespace, cluster) (hokmd_cluster_rooms_lost_today) - max by (job, namespace, cluster) (hokmd_cluster_rooms_lost_today offset 10m) > 0
      labels:
        severity: critical
    - alert: HokmdFlapping
      annotations:
        description: A node or a network is at its limit. Look at `hokmd members` and
          at CPU and packet loss.
        summary: Members come and go
      expr: max by (job, namespace, cluster, node) (changes(hokmd_node_view_number[15m])
        > 6 or increase(hokmd_node_gossip_refutations_total[15m]) > 10)
      labels:
        severity: warning
    - alert: HokmdErrors
      annotations:
        description: '`hokmd_gateway_refusals_total` has the reasons, the log has one
          line of each.'
        summary: '{{ $value | humanizePercentage }} of what players send is refused'
      expr: |-
        sum by (job, namespace, cluster) (
          max by (job, namespace, cluster, node, reason) (rate(hokmd_node_gateway_refusals_total{reason!~"idle|silent"}[5m])))
        / (sum by (job, namespace, cluster) (
          max by (job, namespace, cluster, node) (rate(hokmd_node_gateway_messages_total[5m])))
        + sum by (job, namespace, cluster) (
          max by (job, namespace, cluster, node) (rate(hokmd_node_gateway_requests_total[5m])))) > 0.05
      for: 5m
      labels:
        severity: warning
    - alert: HokmdScalingFailed
      annotations:
        description: '`hokmd status` and the log say what and why.'
        summary: The scaler could not do what it decided
      expr: max by (job, namespace, cluster, node, outcome) (increase(hokmd_node_scaler_actions_total{outcome="failed"}[10m]))
        > 0
      labels:
        severity: critical
    - alert: HokmdScalerAlarm
      annotations:
        description: Until then there may be too few servers. `hokmd status` has the
          details, docs/alarms.md what to do.
        summary: 'The scaler on {{ $labels.node }} needs an operator: {{ $labels.alarm
          }}'
      expr: max by (job, namespace, cluster, node, alarm) (hokmd_node_scaler_alarms{alarm=~"launches_fail|provisioner_silent|audit_fails|dns_fails"})
        > 0
      for: 1m
      labels:
        severity: critical
    - alert: HokmdScalerWarning
      annotations:
        description: '`hokmd status` has the details, docs/alarms.md what to do.'
        summary: 'The scaler on {{ $labels.node }} has a problem: {{ $labels.alarm }}'
      expr: max by (job, namespace, cluster, node, alarm) (hokmd_node_scaler_alarms{alarm=~"terminations_fail|drain_slow|bad_release|foreign_instances"})
        > 0
      for: 1m
      labels:
        severity: warning
    - alert: HokmdPlayersLockedOut
      annotations:
        description: More than 5 % of resumes fail. Bring failed servers back, and check
          the balancers' links to them.
        summary: Players cannot return to their seats
      expr: max by (job, namespace, cluster) (hokmd_alarm_active{alarm="players_locked_out"})
        > 0
      labels:
        severity: critical
    - alert: HokmdServerErrors
      annotations:
        description: More than 5 % of the requests end so. Add servers, or bring failed
          ones back.
        summary: Players get errors because servers are full or out of reach
      expr: max by (job, namespace, cluster) (hokmd_alarm_active{alarm="server_errors"})
        > 0
      labels:
        severity: critical
    - alert: HokmdAvailability
      annotations:
        description: '{{ $value | humanizePercentage }} of moves and seat requests were
          not served within a second. The dashboard''s events show failures.'
        summary: The availability of the last hour is below 99.9 %
      expr: |-
        sum by (job, namespace, cluster) (
          max by (job, namespace, cluster, node, outcome) (rate(hokmd_node_gateway_answers_total{outcome="missed"}[1h])))
        / sum by (job, namespace, cluster) (
          max by (job, namespace, cluster, node, outcome) (rate(hokmd_node_gateway_answers_total[1h]))) > 0.001
      for: 5m
      labels:
        severity: warning
    - alert: HokmdAvailabilityFalls
      annotations:
        description: '`hokmd status` shows failed, full and slow servers.'
        summary: '{{ $value | humanizePercentage }} of moves and seat requests are not
          served within a second'
      expr: |-
        sum by (job, namespace, cluster) (
          max by (job, namespace, cluster, node, outcome) (rate(hokmd_node_gateway_answers_total{outcome="missed"}[5m])))
        / sum by (job, namespace, cluster) (
          max by (job, namespace, cluster, node, outcome) (rate(hokmd_node_gateway_answers_total[5m]))) > 0.0144
        and sum by (job, namespace, cluster) (
          max by (job, namespace, cluster, node, outcome) (rate(hokmd_node_gateway_answers_total{outcome="missed"}[1h])))
        / sum by (job, namespace, cluster) (
          max by (job, namespace, cluster, node, outcome) (rate(hokmd_node_gateway_answers_total[1h]))) > 0.0144
      for: 2m
      labels:
        severity: critical
    - alert: HokmdShortOfSeats
      annotations:
        description: The scaler's last decision in `hokmd status` shows why there are
          no more servers.
        summary: There are {{ $value }} more players than seats
      expr: max by (job, namespace, cluster) (hokmd_cluster_players + hokmd_cluster_waiting_players
        - hokmd_cluster_seats) > 0
      for: 5m
      labels:
        severity: warning
    - alert: HokmdPolicyOverridden
      annotations:
        description: '`hokmd status` shows who, and until when. To keep the policy,
          select it in the policy file.'
        summary: An operator switched the scaling policy
      expr: max by (job, namespace, cluster) (hokmd_alarm_active{alarm="policy_overridden"})
        > 0
      labels:
        severity: info
    - alert: HokmdSingleLocation
      annotations:
        description: Its failure stops every room. If games must survive that, add servers
          elsewhere.
        summary: All servers are on one machine or in one zone
      expr: max by (job, namespace, cluster) (hokmd_alarm_active{alarm="single_location"})
        > 0
      labels:
        severity: info
    - alert: HokmdServerReplaced
      annotations:
        description: '`hokmd status` names it. Look for the reason in its log.'
        summary: A server failed, and the cluster has enough servers again
      expr: max by (job, namespace, cluster) (hokmd_alarm_active{alarm="server_replaced"})
        > 0
      labels:
        severity: info
    - alert: HokmdBudgetForecast
      annotations:
        description: That is more than `budgetPerDay`. `hokmd cost` shows whether another
          policy is cheaper.
        summary: Today's servers are expected to cost {{ $value | humanize }} {{ $labels.currency
          }}
      expr: max by (job, namespace, cluster, currency) (hokmd_node_scaler_cost_forecast
        > hokmd_node_scaler_budget)
      for: 15m
      labels:
        severity: info
    - alert: HokmdBudgetSpent
      annotations:
        description: Raise `budgetPerDay` in the policy if players need more servers
          before midnight UTC.
        summary: The day's budget for servers is spent
      expr: max by (job, namespace, cluster) (hokmd_alarm_active{alarm="scaler_budget_spent"})
        > 0
      for: 1m
      labels:
        severity: warning
    - alert: HokmdAtMaximum
      annotations:
        description: Raise `limits.max` in the policy, or new players may find no seat.
        summary: More servers are needed than the policy allows
      expr: max by (job, namespace, cluster) (hokmd_alarm_active{alarm="scaler_at_maximum"})
        > 0
      for: 5m
      labels:
        severity: critical
    - alert: HokmdPlayersCollapsed
      annotations:
        description: Look for what drove them away, such as a network, a proxy or a
          release. No server is removed meanwhile.
        summary: Many players left at once
      expr: max by (job, namespace, cluster) (hokmd_alarm_active{alarm="scaler_players_collapsed"})
        > 0
      labels:
        severity: critical
    - alert: HokmdPolicyRefused
      annotations:
        description: The one before stays in force. `hokmd policy check FILE` says the
          line and the reason.
        summary: A scaling policy was refused on {{ $labels.node }}
      expr: max by (job, namespace, cluster, node) (increase(hokmd_node_policy_loads_total{outcome="refused"}[15m]))
        > 0
      labels:
        severity: warning
    - alert: HokmdNoScaler
      annotations:
        description: No server is added, replaced or removed. `hokmd status` has the
          reason.
        summary: No scaler acts
      expr: max by (job, namespace, cluster) (hokmd_alarm_active{alarm="no_scaler"})
        > 0
      for: 5m
      labels:
        severity: critical
    - alert: HokmdAlarm
      annotations:
        description: '`hokmd status` has the details, docs/alarms.md what to do.'
        summary: 'The cluster has an alarm: {{ $labels.alarm }}'
      expr: max by (job, namespace, cluster, alarm, severity) (hokmd_alarm_active{alarm=~"isolated|name_taken|refused|no_cluster|not_joined|no_servers|no_balancers|unlinked|catching_up|mute_voter|incompatible_version|founded_apart|answers_slow|servers_not_spread|migration_slow|restored_copy|disk_slow|disk_low|store_not_writable|store_discarded|rooms_not_stored|rooms_not_restored|lease_over|key_file_not_written|certificate_expired|configuration_refused|restart_needed|invariant_broken|webhook_failing|webhook_without_sender|results_waiting|results_too_large|webhook_secret_refused|auth_keys_refused|auth_keys_missing|brand_refused|word_filter_refused|scaler_budget_below_minimum|scaler_flapping|scaler_metrics_missing|scaler_emergency_persists|scaler_not_saved"})
        > 0
      for: 2m
    - alert: HokmdSlow
      annotations:
        description: Look at the CPU of the servers and the round trip between them.
        summary: One move in a hundred takes longer than {{ $value | humanizeDuration
          }}
      expr: |-
        histogram_quantile(0.99, sum by (job, namespace, cluster, le) (
          max by (job, namespace, cluster, node, le) (rate(hokmd_node_commit_seconds_bucket[5m])))) > 0.2
      for: 5m
      labels:
        severity: warning
    - alert: HokmdBusy
      annotations:
        description: A server runs its rooms on one core, or on less under a CPU limit.
          Add an instance, or let the scaler.
        summary: '{{ $labels.node }} uses {{ $value | humanize }} cores'
      expr: max by (job, namespace, cluster, node) (rate(hokmd_node_process_cpu_seconds_total[5m])
        > 0.9 * hokmd_node_cpu_limit_cores or rate(hokmd_node_process_cpu_seconds_total[5m])
        > 0.9)
      for: 10m
      labels:
        severity: warning
    - alert: HokmdDescriptors
      annotations:
        description: Raise LimitNOFILE of the unit.
        summary: '{{ $labels.node }} is at {{ $value | humanizePercentage }} of its
          descriptors'
      expr: max by (job, namespace, cluster, node) (hokmd_node_process_open_fds / hokmd_node_process_max_fds
        > 0.8)
      for: 5m
      labels:
        severity: warning
    - alert: HokmdMemory
      annotations:
        description: That is over 85 % of its limit, or more than 20,000 connections
          and their rooms should need.
        summary: '{{ $labels.node }} occupies {{ $value | humanize1024 }}B'
      expr: max by (job, namespace, cluster, node) (hokmd_node_process_resident_memory_bytes
        > 0.85 * hokmd_node_memory_limit_bytes or hokmd_node_process_resident_memory_bytes
        > 1.5e9)
      for: 10m
      labels:
        severity: warning
    - alert: HokmdFull
      annotations:
        description: New players wait soon. Add an instance, or raise `capacity`.
        summary: '{{ $value | humanizePercentage }} of all seats are taken'
      expr: |-
        sum by (job, namespace, cluster) (max by (job, namespace, cluster, node) (hokmd_node_players)) / sum by (job, namespace, cluster) (
          max by (job, namespace, cluster, node) (hokmd_node_players_max)) > 0.9
      for: 5m
      labels:
        severity: warning
    - alert: HokmdPlayersWait
      annotations:
        description: No server has room.
        summary: '{{ $value }} players have been waiting for a table'
      expr: sum by (job, namespace, cluster) (max by (job, namespace, cluster, node)
        (hokmd_node_queue_players)) > 0
      for: 5m
      labels:
        severity: critical
    - alert: HokmdCertificateExpires
      annotations:
        description: Renew it. `hokmd status` names the node and the time.
        summary: A certificate is overdue for renewal
      expr: max by (job, namespace, cluster) (hokmd_alarm_active{alarm="certificate_expires"})
        > 0
      labels:
        severity: warning
    - alert: HokmdAuditStopped
      annotations:
        description: Games go on, operators' actions are refused. Make room on its disk.
        summary: '{{ $labels.node }} cannot write its audit log'
      expr: max by (job, namespace, cluster, node) (hokmd_node_audit_writable) == 0
      labels:
        severity: critical
