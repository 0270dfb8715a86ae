# Unit tests of alerts.yml: `promtool test rules alerts_test.yml`. Each alert fires where it should, and
# the quiet cluster at the top fires none.
rule_files: [alerts.yml]
evaluation_interval: 15s
tests:
  - name: a quiet cluster is quiet
    interval: 15s
    input_series:
      - {series: 'up{job="hokmd",instance="a"}', values: '1x80'}
      - {series: 'up{job="hokmd",instance="b"}', values: '1x80'}
      - {series: 'hokmd_node_ready{job="hokmd",instance="a",node="a"}', values: '1x80'}
      - {series: 'hokmd_node_quorum{job="hokmd",instance="a",node="a"}', values: '1x80'}
      - {series: 'hokmd_node_view_number{job="hokmd",instance="a",node="a"}', values: '3x40 4x40'}
      - {series: 'hokmd_node_rooms_unreplicated{job="hokmd",instance="a",node="a"}', values: '0x80'}
      - {series: 'hokmd_node_rooms_paused{job="hokmd",instance="a",node="a"}', values: '0x80'}
      - {series: 'hokmd_node_rooms_lost_total{job="hokmd",instance="a",node="a"}', values: '0x80'}
      - {series: 'hokmd_node_gateway_loss_notices_total{job="hokmd",instance="a",node="a"}', values: '0x80'}
      - {series: 'hokmd_node_gateway_messages_total{job="hokmd",instance="a",node="a"}', values: '0+1000x80'}
      - {series: 'hokmd_node_gateway_requests_total{job="hokmd",instance="a",node="a"}', values: '0+10x80'}
      - {series: 'hokmd_node_gateway_refusals_total{job="hokmd",instance="a",node="a",reason="rate_limited"}', values: '0+5x80'}
      - {series: 'hokmd_node_gateway_refusals_total{job="hokmd",instance="a",node="a",reason="silent"}', values: '0+900x80'}
      - {series: 'hokmd_node_scaler_actions_total{job="hokmd",instance="a",node="a",outcome="failed"}', values: '0x80'}
      - {series: 'hokmd_node_scaler_alarms{job="hokmd",instance="a",node="a",alarm="launches_fail"}', values: '0x80'}
      - {series: 'hokmd_node_scaler_acting{job="hokmd",instance="a",node="a"}', values: '1x80'}
      - {series: 'hokmd_node_scaler_acting{job="hokmd",instance="b",node="b"}', values: '0x80'}
      - {series: 'hokmd_node_policy_loads_total{job="hokmd",instance="a",node="a",outcome="refused"}', values: '0x80'}
      - {series: 'hokmd_node_commit_seconds_bucket{job="hokmd",instance="a",node="a",le="0.05"}', values: '0+999x80'}
      - {series: 'hokmd_node_commit_seconds_bucket{job="hokmd",instance="a",node="a",le="0.5"}', values: '0+1000x80'}
      - {series: 'hokmd_node_commit_seconds_bucket{job="hokmd",instance="a",node="a",le="+Inf"}', values: '0+1000x80'}
      - {series: 'hokmd_node_process_cpu_seconds_total{job="hokmd",instance="a",node="a"}', values: '0+6x80'}
      - {series: 'hokmd_node_process_open_fds{job="hokmd",instance="a",node="a"}', values: '700x80'}
      - {series: 'hokmd_node_process_max_fds{job="hokmd",instance="a",node="a"}', values: '1024x80'}
      - {series: 'hokmd_node_process_resident_memory_bytes{job="hokmd",instance="a",node="a"}', values: '300000000x80'}
      - {series: 'hokmd_node_players{job="hokmd",instance="a",node="a"}', values: '4000x80'}
      - {series: 'hokmd_node_players_max{job="hokmd",instance="a",node="a"}', values: '5000x80'}
      - {series: 'hokmd_node_queue_players{job="hokmd",instance="a",node="a"}', values: '0x40 3x8 0x32'}
      - {series: 'hokmd_node_tls_certificate_expiry_timestamp_seconds{job="hokmd",instance="a",node="a"}', values: '518400x80'}
      - {series: 'hokmd_node_audit_writable{job="hokmd",instance="a",node="a"}', values: '1x80'}
      - {series: 'hokmd_alarm_active{job="hokmd",instance="a",alarm="node_failed",severity="warning"}', values: '0x80'}
      - {series: 'hokmd_alarm_active{job="hokmd",instance="a",alarm="no_scaler",severity="critical"}', values: '0x20 1x10 0x50'}
      - {series: 'hokmd_alarm_active{job="hokmd",instance="a",alarm="scaler_budget_spent",severity="warning"}', values: '0x80'}
      - {series: 'hokmd_alarm_active{job="hokmd",instance="a",alarm="no_servers",severity="critical"}', values: '0x80'}
    promql_expr_test:
      - {expr: 'count(ALERTS) or vector(0)', eval_time: 5m, exp_samples: [{labels: '{}', value: 0}]}
      - {expr: 'count(ALERTS{alertstate="firing"}) or vector(0)', eval_time: 20m, exp_samples: [{labels: '{}', value: 0}]}

  - name: nodes that are down
    interval: 15s
    input_series:
      - {series: 'up{job="hokmd",instance="a"}', values: '1x8 0x80'}
      - {series: 'up{job="hokmd",instance="b"}', values: '1x40 0x40'}
    alert_rule_test:
      - alertname: HokmdDown
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: hokmd, instance: a}
            exp_annotations:
              summary: a does not answer
              description: Its rooms go on elsewhere. `hokmd status` on another node says what they miss.
      - {alertname: HokmdAllDown, eval_time: 5m, exp_alerts: []}
      - alertname: HokmdAllDown
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, job: hokmd}
            exp_annotations:
              summary: No hokmd answers
              description: No player can connect. Look at `systemctl status hokmd` and its journal on every node.

  - name: a server that holds an older copy tells of a lost room as well
    interval: 15s
    input_series:
      - {series: 'hokmd_node_rooms_lost_total{instance="a",node="a"}', values: '0x8 1x20'}
      - {series: 'hokmd_node_gateway_loss_notices_total{instance="b",node="b"}', values: '0x28'}
    alert_rule_test:
      - alertname: HokmdRoomsLost
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: Rooms ended because owner and successor were both gone
              description: Players were told. Consider `replicas` 3, and zones.

  - name: alarms of the cluster, of which each node tells
    interval: 15s
    input_series:
      - {series: 'up{job="hokmd",instance="b"}', values: '1x80'}
      - {series: 'hokmd_alarm_active{instance="a",alarm="node_failed",severity="warning"}', values: '1x80'}
      - {series: 'hokmd_alarm_active{instance="b",alarm="node_failed",severity="warning"}', values: '1x80'}
      - {series: 'hokmd_alarm_active{instance="a",alarm="scaler_budget_spent",severity="warning"}', values: '1x80'}
      - {series: 'hokmd_alarm_active{instance="a",alarm="scaler_at_maximum",severity="critical"}', values: '1x80'}
      - {series: 'hokmd_alarm_active{instance="a",alarm="scaler_players_collapsed",severity="critical"}', values: '1x80'}
      - {series: 'hokmd_alarm_active{instance="a",alarm="no_servers",severity="critical"}', values: '1x80'}
      - {series: 'hokmd_alarm_active{instance="b",alarm="no_servers",severity="critical"}', values: '1x80'}
      - {series: 'hokmd_alarm_active{instance="a",alarm="mute_voter",severity="warning"}', values: '1x80'}
    alert_rule_test:
      - alertname: HokmdNodeFailed
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: A node of the cluster failed
              description: "`hokmd status` names it. Start it again, or give up on it with `hokmd forget NODE`."
      - alertname: HokmdAlarm
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: critical, alarm: no_servers}
            exp_annotations:
              summary: "The cluster has an alarm: no_servers"
              description: "`hokmd status` has the details, docs/alarms.md what to do."
          - exp_labels: {severity: warning, alarm: mute_voter}
            exp_annotations:
              summary: "The cluster has an alarm: mute_voter"
              description: "`hokmd status` has the details, docs/alarms.md what to do."
    promql_expr_test:
      - expr: 'count by (alertname, severity) (ALERTS{alertstate="firing"})'
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="HokmdNodeFailed",severity="warning"}', value: 1}
          - {labels: '{alertname="HokmdBudgetSpent",severity="warning"}', value: 1}
          - {labels: '{alertname="HokmdAtMaximum",severity="critical"}', value: 1}
          - {labels: '{alertname="HokmdPlayersCollapsed",severity="critical"}', value: 1}
          - {labels: '{alertname="HokmdAlarm",severity="critical"}', value: 1}
          - {labels: '{alertname="HokmdAlarm",severity="warning"}', value: 1}

  - name: the only scaler died, and with it the metrics that only it had
    interval: 15s
    input_series:
      - {series: 'up{job="hokmd",instance="a"}', values: '1x20 0x60'}
      - {series: 'up{job="hokmd",instance="b"}', values: '1x80'}
      - {series: 'hokmd_node_scaler_acting{instance="a",node="a"}', values: '1x20 _x60'}
      - {series: 'hokmd_alarm_active{instance="b",alarm="no_scaler",severity="critical"}', values: '0x22 1x58'}
    alert_rule_test:
      - {alertname: HokmdNoScaler, eval_time: 5m, exp_alerts: []}
      - alertname: HokmdNoScaler
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: No scaler acts
              description: No server is added, replaced or removed. `hokmd status` has the reason.

  - name: a cluster in trouble fires everything else
    interval: 15s
    input_series:
      - {series: 'up{job="hokmd",instance="a"}', values: '1x80'}
      - {series: 'hokmd_node_ready{instance="a",node="a"}', values: '0x80'}
      - {series: 'hokmd_node_quorum{instance="a",node="a"}', values: '0x80'}
      - {series: 'hokmd_node_view_number{instance="a",node="a"}', values: '3+1x80'}
      - {series: 'hokmd_node_rooms_unreplicated{instance="a",node="a"}', values: '7x80'}
      - {series: 'hokmd_node_rooms_paused{instance="a",node="a"}', values: '2x80'}
      - {series: 'hokmd_node_rooms_lost_total{instance="a",node="a"}', values: '0x80'}
      - {series: 'hokmd_node_gateway_loss_notices_total{instance="a",node="a"}', values: '0x60 5x20'}
      - {series: 'hokmd_node_gateway_loss_notices_total{instance="b",node="b"}', values: '0x60 3x20'}
      - {series: 'hokmd_node_gateway_messages_total{instance="a",node="a"}', values: '0+100x80'}
      - {series: 'hokmd_node_gateway_requests_total{instance="a",node="a"}', values: '0+10x80'}
      - {series: 'hokmd_node_gateway_refusals_total{instance="a",node="a",reason="rate_limited"}', values: '0+20x80'}
      - {series: 'hokmd_node_scaler_actions_total{instance="a",node="a",outcome="failed"}', values: '0x60 1x20'}
      - {series: 'hokmd_node_scaler_alarms{instance="a",node="a",alarm="launches_fail"}', values: '1x80'}
      - {series: 'hokmd_node_scaler_alarms{instance="a",node="a",alarm="drain_slow"}', values: '0x80'}
      - {series: 'hokmd_alarm_active{instance="a",alarm="no_scaler",severity="critical"}', values: '1x80'}
      - {series: 'hokmd_node_policy_loads_total{instance="a",node="a",outcome="loaded"}', values: '1x80'}
      - {series: 'hokmd_node_policy_loads_total{instance="a",node="a",outcome="refused"}', values: '0x60 1x20'}
      - {series: 'hokmd_node_commit_seconds_bucket{instance="a",node="a",le="0.05"}', values: '0+90x80'}
      - {series: 'hokmd_node_commit_seconds_bucket{instance="a",node="a",le="0.5"}', values: '0+100x80'}
      - {series: 'hokmd_node_commit_seconds_bucket{instance="a",node="a",le="+Inf"}', values: '0+100x80'}
      - {series: 'hokmd_node_process_cpu_seconds_total{job="hokmd",instance="a",node="a"}', values: '0+15x80'}
      - {series: 'hokmd_node_process_open_fds{job="hokmd",instance="a",node="a"}', values: '900x80'}
      - {series: 'hokmd_node_process_max_fds{job="hokmd",instance="a",node="a"}', values: '1024x80'}
      - {series: 'hokmd_node_process_resident_memory_bytes{job="hokmd",instance="a",node="a"}', values: '2000000000x80'}
      - {series: 'hokmd_node_players{instance="a",node="a"}', values: '4900x80'}
      - {series: 'hokmd_node_players_max{instance="a",node="a"}', values: '5000x80'}
      - {series: 'hokmd_node_queue_players{instance="a",node="a"}', values: '3x80'}
      - {series: 'hokmd_alarm_active{instance="a",alarm="certificate_expires",severity="warning"}', values: '1x80'}
      - {series: 'hokmd_node_audit_writable{instance="a",node="a"}', values: '0x80'}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 18m
        exp_samples:
          - {labels: '{alertname="HokmdNotReady"}', value: 1}
          - {labels: '{alertname="HokmdNoQuorum"}', value: 1}
          - {labels: '{alertname="HokmdRoomsWithoutCopy"}', value: 1}
          - {labels: '{alertname="HokmdRoomsPaused"}', value: 1}
          - {labels: '{alertname="HokmdRoomsLost"}', value: 1}
          - {labels: '{alertname="HokmdFlapping"}', value: 1}
          - {labels: '{alertname="HokmdErrors"}', value: 1}
          - {labels: '{alertname="HokmdScalingFailed"}', value: 1}
          - {labels: '{alertname="HokmdScalerAlarm"}', value: 1}
          - {labels: '{alertname="HokmdPolicyRefused"}', value: 1}
          - {labels: '{alertname="HokmdNoScaler"}', value: 1}
          - {labels: '{alertname="HokmdSlow"}', value: 1}
          - {labels: '{alertname="HokmdBusy"}', value: 1}
          - {labels: '{alertname="HokmdDescriptors"}', value: 1}
          - {labels: '{alertname="HokmdMemory"}', value: 1}
          - {labels: '{alertname="HokmdFull"}', value: 1}
          - {labels: '{alertname="HokmdPlayersWait"}', value: 1}
          - {labels: '{alertname="HokmdCertificateExpires"}', value: 1}
          - {labels: '{alertname="HokmdAuditStopped"}', value: 1}

  - name: seats, cost and notices are quiet for ten minutes, and then fire with their severities
    interval: 1m
    input_series:
      - {series: 'up{job="hokmd",instance="a"}', values: '1x30'}
      - {series: 'hokmd_alarm_active{instance="a",alarm="players_locked_out",severity="critical"}', values: '0x10 1x20'}
      - {series: 'hokmd_alarm_active{instance="a",alarm="answers_slow",severity="warning"}', values: '0x10 1x20'}
      - {series: 'hokmd_alarm_active{instance="a",alarm="policy_overridden",severity="info"}', values: '0x10 1x20'}
      - {series: 'hokmd_alarm_active{instance="a",alarm="single_location",severity="info"}', values: '0x10 1x20'}
      - {series: 'hokmd_alarm_active{instance="a",alarm="server_replaced",severity="info"}', values: '0x10 1x20'}
      - {series: 'hokmd_node_scaler_alarms{instance="a",node="a",alarm="drain_slow"}', values: '0x10 1x20'}
      - {series: 'hokmd_cluster_players{instance="a"}', values: '300x30'}
      - {series: 'hokmd_cluster_seats{instance="a"}', values: '300x30'}
      - {series: 'hokmd_cluster_waiting_players{instance="a"}', values: '0x10 7x20'}
      - {series: 'hokmd_node_scaler_cost_forecast{instance="a",node="a",currency="EUR"}', values: '24x10 35x20'}
      - {series: 'hokmd_node_scaler_budget{instance="a",node="a",currency="EUR"}', values: '32x30'}
    promql_expr_test:
      - {expr: 'count(ALERTS) or vector(0)', eval_time: 10m, exp_samples: [{labels: '{}', value: 0}]}
      - expr: 'count by (alertname, severity) (ALERTS{alertstate="firing"})'
        eval_time: 28m
        exp_samples:
          - {labels: '{alertname="HokmdPlayersLockedOut",severity="critical"}', value: 1}
          - {labels: '{alertname="HokmdAlarm",severity="warning"}', value: 1}
          - {labels: '{alertname="HokmdScalerWarning",severity="warning"}', value: 1}
          - {labels: '{alertname="HokmdShortOfSeats",severity="warning"}', value: 1}
          - {labels: '{alertname="HokmdPolicyOverridden",severity="info"}', value: 1}
          - {labels: '{alertname="HokmdSingleLocation",severity="info"}', value: 1}
          - {labels: '{alertname="HokmdServerReplaced",severity="info"}', value: 1}
          - {labels: '{alertname="HokmdBudgetForecast",severity="info"}', value: 1}

  - name: an availability of 99.95 % is no alert, 99.8 % is a warning, and 80 % is critical
    interval: 1m
    input_series:
      - {series: 'up{job="hokmd",instance="a"}', values: '1x160'}
      - {series: 'hokmd_node_gateway_answers_total{instance="a",node="a",outcome="in_time"}', values: '0+10000x160'}
      - {series: 'hokmd_node_gateway_answers_total{instance="a",node="a",outcome="missed"}', values: '0+5x70 370+20x69 4250+2500x19'}
      - {series: 'hokmd_alarm_active{instance="a",alarm="server_errors",severity="critical"}', values: '0x150 1x10'}
      - {series: 'hokmd_cluster_rooms_lost_today{instance="a"}', values: '0x150 3x10'}
    promql_expr_test:
      - {expr: 'count(ALERTS) or vector(0)', eval_time: 70m, exp_samples: [{labels: '{}', value: 0}]}
      - expr: 'count by (alertname, severity) (ALERTS{alertstate="firing"})'
        eval_time: 140m
        exp_samples:
          - {labels: '{alertname="HokmdAvailability",severity="warning"}', value: 1}
      - expr: 'count by (alertname, severity) (ALERTS{alertstate="firing"})'
        eval_time: 155m
        exp_samples:
          - {labels: '{alertname="HokmdAvailability",severity="warning"}', value: 1}
          - {labels: '{alertname="HokmdAvailabilityFalls",severity="critical"}', value: 1}
          - {labels: '{alertname="HokmdServerErrors",severity="critical"}', value: 1}
          - {labels: '{alertname="HokmdRoomsLost",severity="critical"}', value: 1}

  - name: a large healthy cluster hides no alert of the others
    interval: 1m
    input_series:
      - {series: 'up{job="hokmd",cluster="large"}', values: '1x10'}
      - {series: 'up{job="hokmd",cluster="small"}', values: '1x10'}
      - {series: 'up{job="hokmd",namespace="down"}', values: '0x10'}
      - {series: 'up{job="hokmd",namespace="gone"}', values: '1x3 stale'}
      - {series: 'hokmd_alarm_active{job="hokmd",cluster="large",alarm="no_scaler",severity="critical"}', values: '0x10'}
      - {series: 'hokmd_alarm_active{job="hokmd",cluster="small",alarm="no_scaler",severity="critical"}', values: '1x10'}
      - {series: 'hokmd_node_players{job="hokmd",cluster="large"}', values: '100x10'}
      - {series: 'hokmd_node_players{job="hokmd",cluster="small"}', values: '99x10'}
      - {series: 'hokmd_node_players_max{job="hokmd",cluster="large"}', values: '5000x10'}
      - {series: 'hokmd_node_players_max{job="hokmd",cluster="small"}', values: '100x10'}
      - {series: 'hokmd_node_gateway_answers_total{job="hokmd",cluster="large",outcome="in_time"}', values: '0+100000x10'}
      - {series: 'hokmd_node_gateway_answers_total{job="hokmd",cluster="small",outcome="missed"}', values: '0+10x10'}
    promql_expr_test:
      - expr: 'count by (alertname, namespace, cluster) (ALERTS{alertstate="firing"})'
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="HokmdDown",namespace="down"}', value: 1}
          - {labels: '{alertname="HokmdAllDown",namespace="down"}', value: 1}
          - {labels: '{alertname="HokmdAllDown",namespace="gone"}', value: 1}
          - {labels: '{alertname="HokmdNoScaler",cluster="small"}', value: 1}
          - {labels: '{alertname="HokmdFull",cluster="small"}', value: 1}
          - {labels: '{alertname="HokmdAvailability",cluster="small"}', value: 1}
          - {labels: '{alertname="HokmdAvailabilityFalls",cluster="small"}', value: 1}

  - name: the only cluster stays down when its targets are long gone
    interval: 1m
    input_series:
      - {series: 'up{job="hokmd",namespace="gone"}', values: '1x3 stale'}
    promql_expr_test:
      - expr: 'count by (alertname, namespace) (ALERTS{alertstate="firing"})'
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="HokmdAllDown",namespace="gone"}', value: 1}
      - expr: 'count by (alertname, namespace) (ALERTS{alertstate="firing"})'
        eval_time: 70m
        exp_samples:
          - {labels: '{alertname="HokmdAllDown"}', value: 1}

  - name: memory and CPU are compared with the limits of a container
    interval: 1m
    input_series:
      - {series: 'up{job="hokmd",instance="a"}', values: '1x15'}
      - {series: 'hokmd_node_memory_limit_bytes{job="hokmd",instance="a",node="a"}', values: '268435456x15'}
      - {series: 'hokmd_node_process_resident_memory_bytes{job="hokmd",instance="a",node="a"}', values: '240000000x15'}
      - {series: 'hokmd_node_cpu_limit_cores{job="hokmd",instance="a",node="a"}', values: '0.25x15'}
      - {series: 'hokmd_node_process_cpu_seconds_total{job="hokmd",instance="a",node="a"}', values: '0+14x20'}
      - {series: 'hokmd_node_memory_limit_bytes{job="hokmd",instance="b",node="b"}', values: '268435456x15'}
      - {series: 'hokmd_node_process_resident_memory_bytes{job="hokmd",instance="b",node="b"}', values: '200000000x15'}
      - {series: 'hokmd_node_cpu_limit_cores{job="hokmd",instance="b",node="b"}', values: '0.25x15'}
      - {series: 'hokmd_node_process_cpu_seconds_total{job="hokmd",instance="b",node="b"}', values: '0+11x20'}
    promql_expr_test:
      - expr: 'count by (alertname, node) (ALERTS{alertstate="firing"})'
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="HokmdMemory",node="a"}', value: 1}
          - {labels: '{alertname="HokmdBusy",node="a"}', value: 1}
