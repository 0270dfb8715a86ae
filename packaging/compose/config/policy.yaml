# How the cluster scales. The scaler applies an edit within a second. man hokmd-policy.yaml has all keys.
apiVersion: hokmd/v1
kind: ScalingPolicy
policy: predictive
limits: {min: 2, max: 20, maxUp: 3, maxDown: 2}
capacity: {playersPerInstance: auto, startTime: auto}
guards:
  collapse: {drop: 25%, within: 10m, freezeScaleIn: 45m}
  flap: {budget: 6, per: 1h, then: widen}
  badRelease: {watch: 10m, errors: 5%, then: rollback}

policies:
  predictive:
    forecast: {metric: players, quantile: 0.9993, quantileIn: 0.995, speaksAfter: 2h}
    lead: {out: start, in: 20m}
    cushion: 0%
    band: 0%
    hold: 1m
    settle: 35m
    floor: {buffer: {of: players, free: "max(2%, 20)"}}
    fallback: buffer
  buffer: {of: players, free: "max(20%, 60)", hold: 15m}
  thresholds: # Emergencies act under every policy.
    rules:
    - {name: cpu-emergency, when: max(cpu) > 90%, for: 1m, do: up 3, ignoreCooldown: true}
    - {name: memory-emergency, when: max(memory) > 85%, for: 1m, do: up 3, ignoreCooldown: true}
    - {name: errors, when: rate(errors) > 5%, for: 2m, do: up 2, ignoreCooldown: true}

provisioner:
  type: docker
  image: hokmd:0.7.0
  scope: hokmd
  network: hokmd_default
  aliases: [server]
  volumes: ["hokmd_secrets:/secrets"]
  environment:
    HOKMD_JOIN: balancer-1:7946,balancer-2:7946,scaler:7946
    HOKMD_KEY_FILE: /secrets/cluster.key
    HOKMD_TLS_CERT: /secrets/tls.pem
    HOKMD_TLS_KEY: /secrets/tls.pem
    HOKMD_ADMIN: 0.0.0.0:7801
    HOKMD_ADMIN_TOKEN_FILE: /secrets/admin.token
  # Compose treats the servers like containers of `docker compose run`: `up` leaves them alone, and
  # `down --remove-orphans` removes them.
  labels:
    com.docker.compose.project: hokmd
    com.docker.compose.service: server
    com.docker.compose.oneoff: "True"
    com.docker.compose.config-hash: scaler
