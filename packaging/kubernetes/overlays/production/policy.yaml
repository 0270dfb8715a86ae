# man hokmd-policy.yaml has the keys. Check a change with: hokmd policy check FILE
apiVersion: hokmd/v1
capacity:
  playersPerInstance: auto
  startTime: auto
guards:
  collapse:
    drop: 25%
    freezeScaleIn: 45m
    within: 10m
  failedAction:
    backoff: 1m..15m
    readyWithin: 10m
    then: rollback
  flap:
    budget: 6
    per: 1h
    then: widen
kind: ScalingPolicy
limits:
  max: 20
  maxDown: 2
  maxUp: 3
  min: 3
mode: act
policies:
  buffer:
    free: max(20%, 60)
    hold: 15m
    of: players
  predictive:
    band: 0%
    cushion: 0%
    fallback: buffer
    floor:
      buffer:
        free: max(2%, 20)
        of: players
    forecast:
      errorMax: 25%
      history: 28d
      metric: players
      models:
      - persist
      - trend
      - holtWinters
      - daily
      - weekly
      quantile: 0.9993
      quantileIn: 0.995
      speaksAfter: 2h
    hold: 1m
    lead:
      in: 20m
      out: start
    settle: 35m
  thresholds:
    cooldown:
      down: 15m
      up: 5m
    rules:
    - do: up 3
      for: 1m
      ignoreCooldown: true
      name: cpu-emergency
      when: max(cpu) > 90%
    - do: up 3
      for: 1m
      ignoreCooldown: true
      name: memory-emergency
      when: max(memory) > 85%
    - do: up 2
      for: 2m
      ignoreCooldown: true
      name: errors
      when: rate(errors) > 5%
policy: predictive
provisioner:
  deployment: hokmd-server
  type: kubernetes
