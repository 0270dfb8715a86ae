# How many servers run. The scaler applies a valid edit within a second.
#   Check an edit:  hokmd policy check FILE
#   All keys:       man hokmd-policy.yaml
#   More policies:  /usr/share/doc/hokmd/examples/policies.yaml (in the source: packaging/examples)
apiVersion: hokmd/v1
kind: ScalingPolicy

# The policy in use: predictive, buffer or target. They are defined below.
policy: predictive

# act: carry out the decisions. dry-run: only record them. off: keep the number of servers.
# While a scaler has the option dry-run, as the package's has at first, it carries out nothing.
mode: act

# The fewest and the most servers, and how many one decision may add or remove.
limits: {min: 2, max: 20, maxUp: 3, maxDown: 2}

# With auto, the scaler measures how many players a server carries, and how long it takes to start.
capacity: {playersPerInstance: auto, startTime: auto}

# With your own price, `hokmd cost` shows what the servers cost. The man page also describes budgets.
# cost: {pricePerInstanceHour: PRICE, currency: EUR}

policies:
  # Starts servers ahead of a forecast of the players. It suits a load with a daily rhythm.
  predictive:
    forecast: {metric: players, quantile: 0.9993, quantileIn: 0.995, speaksAfter: 2h}
    lead: {out: start, in: 20m}
    cushion: 0%
    band: 0%
    hold: 1m
    settle: 35m
    floor: {buffer: {of: players, free: "max(2%, 20)"}}
    fallback: buffer

  # Keeps seats free for 20% more players, and for at least 60.
  buffer: {of: players, free: "max(20%, 60)", hold: 15m}

  # Keeps the servers' seats and CPU 75% used.
  target:
    targets: [{metric: players / instances / capacity, value: 0.75}, {metric: avg(cpu), value: 75%}]

  # These rules for emergencies act under every policy. They remove no server, so they are no policy of their own.
  emergencies:
    thresholds:
      rules:
      - {name: cpu-emergency, when: max(cpu) > 90%, for: 1m, do: up 3, ignoreCooldown: true}
      - {name: memory-emergency, when: max(memory) > 85%, for: 1m, do: up 3, ignoreCooldown: true}
      - {name: errors, when: rate(errors) > 5%, for: 2m, do: up 2, ignoreCooldown: true}

# The scaler keeps servers after a sudden drop in players, calms a number that swings, and stops a bad release.
guards:
  collapse: {drop: 25%, within: 10m, freezeScaleIn: 45m}
  flap: {budget: 6, per: 1h, then: widen}
  badRelease: {watch: 10m, errors: 5%, then: rollback}

# How servers are started: process, systemd, docker, kubernetes, ecs, nomad or command.
provisioner: {type: process}
