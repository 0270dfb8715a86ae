# A generated copy of the operators' reports in openapi.yaml, as JSON Schemas.

Status:
  type: object
  required: [cluster, self, version, mode, ready, quorum, nodes, rooms, players, alarms]
  properties:
    cluster: {type: string}
    self: {type: string, description: The node that answers.}
    version: {type: string}
    mode: {enum: [server, balancer, scaler, all]}
    now: {type: string, format: date-time}
    uptime_seconds: {type: integer}
    ready: {type: boolean}
    unready_reason: {type: [string, "null"]}
    quorum: {type: boolean}
    view:
      type: [object, "null"]
      properties:
        number: {type: integer}
        serving: {$ref: "#/Names"}
        draining: {$ref: "#/Names"}
        voters: {$ref: "#/Names"}
    nodes: {type: array, items: {$ref: "#/Node"}}
    rooms:
      type: object
      properties:
        total: {type: integer}
        replicated: {type: integer}
        unreplicated: {type: integer}
        paused: {type: integer}
    players: {type: integer}
    players_paused: {type: integer}
    spectators: {type: integer}
    connections: {type: integer}
    queue: {type: integer}
    capacity: {type: integer}
    seats: {type: integer}
    seats_per_server: {type: [integer, "null"]}
    commit_p99_seconds: {type: [number, "null"]}
    commit_alarm_seconds: {type: number, description: The alarm threshold for commit_p99_seconds.}
    servers:
      type: object
      properties:
        ready: {type: integer}
        wanted: {type: [integer, "null"]}
        starting: {type: [integer, "null"]}
        min: {type: [integer, "null"]}
        max: {type: [integer, "null"]}
        booting:
          description: The first ten servers that are starting, with the time since their launch.
          type: [array, "null"]
          items:
            type: object
            properties:
              name: {type: string}
              seconds: {type: integer}
        last_error: {type: [string, "null"], description: Why the provisioner's last list or launch failed.}
    scaler:
      type: [object, "null"]
      properties:
        acting: {type: [string, "null"]}
        policy: {$ref: "#/PolicyInForce"}
        instances: {type: integer}
        last_decision: {$ref: "#/Decision"}
        last_action: {$ref: "#/Decision"}
    balancers:
      description: How many balancers carry the present players at 75 % of their connections and CPU.
      type: [object, "null"]
      properties:
        ready: {type: integer}
        needed: {type: integer}
        wanted: {type: [integer, "null"], description: It is null unless the scaler adds and removes balancers.}
        bottleneck: {enum: [connections, cpu, null], description: It is null while the balancers suffice.}
        usage: {type: number, description: The mean used share of the limit that is closest to being reached.}
    backup_age_seconds: {type: [integer, "null"], description: The age of the answering node's latest backup.}
    scaler_mode: {enum: [act, dry-run, "off", null]}
    policy_fallback: {type: [string, "null"], description: The policy that decides without a forecast.}
    policy_fallback_reason: {type: [string, "null"]}
    seats_reason: {type: [string, "null"]}
    cost:
      type: [object, "null"]
      properties:
        currency: {type: [string, "null"]}
        today: {type: [number, "null"]}
        forecast: {type: [number, "null"]}
        budget: {type: [number, "null"]}
    matches_today:
      description: Counted since midnight. Without an acting scaler, it is counted since the node's start.
      type: object
      properties:
        started: {type: integer}
        completed: {type: integer}
        abandoned: {type: integer}
        lost: {type: integer}
        ended: {type: integer}
    availability_today:
      description: Covers the same period as matches_today.
      type: object
      properties:
        share: {type: [number, "null"]}
        requests_in_time: {type: integer}
        requests_missed: {type: integer}
        down_seconds: {type: integer, description: The time without a balancer or a server. It is not part of `share`.}
    storage:
      type: [object, "null"]
      properties:
        rooms: {type: integer}
        keepers: {$ref: "#/Names"}
        bytes: {type: integer}
        write_p99_seconds: {type: [number, "null"]}
        restored_today: {type: integer}
        dealt_anew_today: {type: integer}
        lost_today: {type: integer}
        database:
          description: The PostgreSQL server, and the nodes that can and can't use it. It is null with the built-in store.
          type: [object, "null"]
          properties:
            address: {type: string}
            tls: {type: boolean}
            connected: {$ref: "#/Names"}
            failing: {$ref: "#/Names"}
    migration:
      description: It is null unless the files of release 0.3.0 are being imported.
      type: [object, "null"]
      properties:
        state: {type: string, enum: [keepers, entering]}
        held_by:
          description: The nodes that run an incompatible release.
          type: array
          items: {type: string}
        waits_for: {type: [string, "null"]}
    survives:
      description: The single losses after which games continue. It is null without a quorum.
      type: [object, "null"]
      properties:
        any_one:
          description: >-
            The kinds (node, machine, zone, region) for which the cluster survives the loss of any single one.
          type: array
          items: {type: string}
        except:
          type: array
          items:
            type: object
            properties:
              kind: {type: string}
              name: {type: string}
              loses:
                description: Any of quorum, servers, copies, balancers, disks, replicas and primaries.
                type: array
                items: {type: string}
    addresses:
      type: object
      properties:
        players: {type: [string, "null"]}
        gossip: {type: [string, "null"]}
        link: {type: [string, "null"]}
        admin: {type: [string, "null"]}
    alarms: {type: array, items: {$ref: "#/Alarm"}}
    last_alarm:
      description: The latest warning or critical alarm that ended.
      type: [object, "null"]
      properties:
        name: {type: string}
        since: {type: string, format: date-time}
        seconds: {type: integer}
    operator:
      description: The client, and whether the port has tokens.
      type: object
      properties:
        name: {type: [string, "null"]}
        role: {type: string}
        tokens: {type: boolean}

Node:
  type: object
  required: [node, status, state, modes]
  properties:
    node: {type: string}
    status: {$ref: "#/MemberStatus"}
    state: {$ref: "#/MemberState"}
    modes: {$ref: "#/Modes"}
    machine: {type: [string, "null"]}
    zone: {type: string}
    version: {type: string}
    rooms: {type: integer}
    players: {type: integer}
    connections: {type: integer}
    connections_max: {type: [integer, "null"]}
    cpu: {type: [number, "null"]}
    memory_bytes: {type: [integer, "null"]}
    uptime_seconds: {type: [integer, "null"]}
    commit_p99_seconds: {type: [number, "null"]}
    network_in: {$ref: "#/BytesPerSecond"}
    network_out: {$ref: "#/BytesPerSecond"}
    disk_read: {$ref: "#/BytesPerSecond"}
    disk_write: {$ref: "#/BytesPerSecond"}
    silent_seconds: {type: [integer, "null"], description: How long a suspect or failed node has been silent.}
    before:
      description: The last metrics of a suspect or failed node. Without a quorum, the totals omit them.
      type: [object, "null"]
      properties:
        rooms: {type: integer}
        players: {type: integer}
        connections: {type: integer}

Alarm:
  description: docs/alarms.md lists the alarms.
  type: object
  required: [name, severity, text]
  properties:
    name: {type: string}
    severity: {enum: [info, warning, critical]}
    text: {type: string, description: The summary and what to do.}
    summary: {type: [string, "null"]}
    todo: {type: [string, "null"]}
    node: {type: [string, "null"]}
    since: {type: [string, "null"], format: date-time}
    age_seconds: {type: [integer, "null"]}

Members:
  type: object
  required: [cluster, self, quorum, members]
  properties:
    cluster: {type: string}
    self: {type: string}
    quorum: {type: boolean}
    members:
      type: array
      items:
        type: object
        required: [node, status, state, modes]
        properties:
          node: {type: string}
          status: {$ref: "#/MemberStatus"}
          state: {$ref: "#/MemberState"}
          modes: {$ref: "#/Modes"}
          machine: {type: [string, "null"]}
          zone: {type: string}
          version: {type: string}
          gossip: {type: [string, "null"]}
          link: {type: [string, "null"]}
          players: {type: [string, "null"], description: The address of the player port.}
          admin: {type: [string, "null"]}
          rooms: {type: integer}
          connections: {type: integer}

Rooms:
  type: object
  required: [total, here, rooms, elsewhere]
  properties:
    total: {type: integer, description: In the cluster.}
    here: {type: integer}
    rooms: {type: array, items: {$ref: "#/Room"}, description: The rooms of the node that is asked.}
    elsewhere:
      description: The number of rooms on each other server, up to a second old.
      type: array
      items:
        type: object
        properties:
          node: {type: string}
          rooms: {type: integer}
          listed:
            description: The first of these rooms; null without `forward`, or if that server has not answered.
            type: [array, "null"]
            items: {$ref: "#/Room"}
    missing:
      description: The servers that have failed and whose rooms no other server has taken over yet. These rooms are not counted.
      type: array
      items: {type: string}

Room:
  description: >-
    The room's owner and successors have the details. Other nodes name only `owner` and `successors`, and can't know
    whether the room exists; the owner answers 404.
  type: object
  required: [room, owner, successors]
  properties:
    room: {type: string}
    owner: {type: string}
    successor: {type: [string, "null"]}
    successors: {$ref: "#/Names"}
    epoch: {type: [integer, "null"]}
    version: {type: [integer, "null"]}
    phase: {type: [string, "null"]}
    players: {type: [integer, "null"]}
    bots: {type: [integer, "null"]}
    spectators: {type: [integer, "null"]}
    paused: {type: [string, "null"]}
    timeline:
      description: Null unless it was asked for. A room that has only a timeline has the phase `ended`, and an empty `owner`.
      type: [object, "null"]
      required: [events, missing]
      properties:
        missing: {$ref: "#/Names", description: The nodes that have failed or did not answer.}
        events:
          description: Oldest first.
          type: array
          items:
            type: object
            required: [at, node, text]
            properties:
              at: {type: string, format: date-time, description: "For a wait, its beginning."}
              node: {type: string, description: The node that has noted it.}
              text: {type: string}
              fault: {type: [string, "null"], description: "`cluster` or `player`, for a wait or a failure."}
              seconds: {type: [number, "null"], description: The length of a wait.}

Keys:
  type: object
  required: [keys]
  properties:
    keys: {type: array, items: {type: object, properties: {id: {type: string}, primary: {type: boolean}}}}
    retired:
      type: [array, "null"]
      items: {type: object, properties: {id: {type: string}, expires: {type: string, format: date-time}}}
    unsaved:
      description: The members whose key file can't be written and lacks the active key.
      type: [array, "null"]
      items: {type: string}

Scaling:
  description: >-
    The node's own scaler, or else the acting one; if that does not answer, only its name, policy and last decision.
  type: object
  required: [active, instances, decisions]
  properties:
    active: {type: boolean}
    acting: {type: [string, "null"]}
    policy: {$ref: "#/PolicyInForce"}
    override:
      description: A switch to another policy than the file's.
      type: [object, "null"]
      properties:
        policy: {type: string}
        replaces: {type: string}
        since: {type: string, format: date-time}
        until: {type: [string, "null"], format: date-time}
        by: {type: [string, "null"]}
    instances:
      type: array
      items:
        type: object
        properties:
          instance: {type: string}
          node: {type: [string, "null"]}
          state: {type: string}
          age_seconds: {type: integer}
    decisions: {type: array, items: {$ref: "#/Decision"}, description: "The last 100 decisions, or the changes asked for."}
    more: {type: [boolean, "null"], description: "While it is true, pass the last `at` as `before`."}
    answered_by: {$ref: "#/AnsweredBy"}

Config:
  type: object
  required: [node, changes, settings, awaiting_restart, problems]
  properties:
    node: {type: string, description: The node that answers.}
    version: {type: [integer, "null"], description: The version in force on this node. It is null until the node has one.}
    changes:
      description: The latest is first.
      type: array
      items:
        type: object
        required: [version, node, at, settings]
        properties:
          version: {type: integer}
          node: {type: string}
          at: {type: string, format: date-time}
          settings: {type: array, items: {type: string}}
    settings:
      description: The options that the cluster or this machine sets, and the values of the policy in which they differ.
      type: array
      items:
        type: object
        required: [name, state]
        properties:
          name: {type: string}
          cluster: {type: [string, "null"], description: It is null if the cluster has the default.}
          files: {type: [string, "null"], description: It is null if this machine's files lack the setting.}
          state: {enum: [same, follows, outdated, own, not in force]}
    awaiting_restart:
      description: The options whose new values this node uses only after a restart.
      type: array
      items: {type: string}
    problems: {type: array, items: {type: string}, description: Why a value is not in force.}

ConfigExport:
  type: object
  required: [version, options, flags, unavailable]
  properties:
    version: {type: integer}
    file: {type: [string, "null"], description: "The absolute path of the node's configuration file."}
    options:
      type: array
      items:
        type: object
        required: [name]
        properties:
          name: {type: string}
          value: {type: [string, "null"], description: "It is null for the default, and for an option that names a file."}
          content: {type: [string, "null"], description: "The content of that file, in URL-safe base64."}
    policy: {type: [string, "null"], description: "The policy file. It is null if the machine has none, or the same."}
    flags: {type: array, items: {type: string}, description: "The flags and variables that differ, which no file can change."}
    unavailable: {type: array, items: {type: string}, description: "The options that differ, and that belong with a secret which this node does not get."}

PolicyInForce:
  type: [object, "null"]
  properties:
    name: {type: [string, "null"]}
    file: {type: string}
    loaded_at: {type: string, format: date-time}
    refusal: {type: [string, "null"], description: Why the latest edit of the file was refused.}
    node: {type: [string, "null"], description: The node on which the policy was last changed.}

Decision:
  type: [object, "null"]
  required: [at, action, reason]
  properties:
    at: {type: string, format: date-time}
    age_seconds: {type: integer}
    action: {type: string}
    count: {type: integer}
    rule: {type: [string, "null"]}
    reason: {type: string}
    figures: {$ref: "#/DecisionFigures"}
    from: {type: [integer, "null"], description: "Counts all servers, as `to` does."}
    to: {type: [integer, "null"]}
    result: {$ref: "#/DecisionResult"}

DecisionFigures: {type: object, additionalProperties: {type: number}}

DecisionResult:
  type: [object, "null"]
  properties:
    state: {enum: [starting, ready, failed, draining, gone, superseded]}
    seconds: {type: number}
    rooms_moved: {type: [integer, "null"]}
    reason: {type: [string, "null"], description: The reason for a failure.}

Machines:
  type: object
  required: [machines, local]
  properties:
    machines:
      type: array
      items:
        type: object
        required: [name, mode, state, returned, age_seconds, addresses]
        properties:
          name: {type: string}
          mode: {enum: [server, balancer]}
          state: {enum: [launching, ready, lost, draining, stopping, unlisted]}
          returned: {type: boolean, description: Whether an operator has given it back.}
          age_seconds: {type: integer}
          release: {type: [string, "null"]}
          addresses: {type: array, items: {type: string}, description: "The provider's, then the one in the cluster."}
          cost: {type: [number, "null"], description: What is billed so far; null if the policy has no price.}
    currency: {type: [string, "null"]}
    local: {type: boolean, description: Whether the nodes are processes on a scaler's machine.}
    answered_by: {$ref: "#/AnsweredBy"}

Trial:
  type: object
  required: [machine, scalers]
  properties:
    machine:
      description: Null if no trial is running, or its machine is deleted.
      type: [object, "null"]
      properties:
        name: {type: string}
        step: {type: string, description: "Its last step: requested, created, invited, joined or ready."}
        failure: {type: [string, "null"], description: Why the scaler has given the machine up.}
        deletion_failure: {type: [string, "null"], description: Why the last attempt to delete it has failed.}
    scalers: {type: array, items: {type: string}, description: The addresses that the machine must reach.}
    answered_by: {$ref: "#/AnsweredBy"}

Rollout:
  type: object
  required: [version, strategy, rollout]
  properties:
    version: {type: [string, "null"], description: The version of new servers; null for the default.}
    strategy: {type: string, description: The policy's strategy.}
    rollout:
      description: The latest rollout.
      type: [object, "null"]
      properties:
        id: {type: integer}
        version: {type: string}
        from: {type: [string, "null"]}
        strategy: {type: string}
        by: {type: [string, "null"]}
        started_at: {type: string, format: date-time}
        phase: {type: string}
        since: {type: string, format: date-time}
        text: {type: string}
        active: {type: boolean}
        paused: {type: boolean}
        failed: {type: boolean}
        reason: {type: [string, "null"]}
        step: {type: integer}
        steps: {type: integer}
        share: {type: [number, "null"], description: "The new version's share of new rooms; null for `rolling`."}
        old: {$ref: "#/RolloutSide"}
        new: {$ref: "#/RolloutSide"}
        unmanaged: {$ref: "#/Names", description: The servers that the scaler did not launch.}
    answered_by: {$ref: "#/AnsweredBy"}

RolloutSide:
  type: object
  properties:
    servers: {type: integer}
    starting: {type: integer}
    rooms: {type: integer}
    requests: {type: integer}
    errors: {type: integer}
    response_seconds: {type: [number, "null"]}
    crashes: {type: integer}

History:
  description: Each series goes from the first record until now.
  type: object
  required: [range, source, step_seconds, players]
  properties:
    range: {type: string}
    source: {type: string}
    start: {type: [string, "null"], format: date-time}
    step_seconds: {type: integer}
    players: {$ref: "#/Means"}
    servers: {$ref: "#/Means"}
    rooms: {$ref: "#/Means"}
    connections: {$ref: "#/Means"}
    cpu: {$ref: "#/Means"}
    refused: {$ref: "#/Means", description: Requests a minute.}
    players_max: {$ref: "#/Maxima"}
    waiting: {$ref: "#/Maxima"}
    cpu_max: {$ref: "#/Maxima"}
    commit_p99_seconds: {$ref: "#/Maxima"}
    seats: {$ref: "#/Series", description: The minimum in each step.}
    week_ago: {$ref: "#/Series", description: The players at the same time a week ago.}
    forecast:
      description: >-
        An estimate of the players for two hours. It repeats the numbers of a week ago (of a day ago during the
        first week), scaled by the last hour. It is not the policy's forecast.
      type: [object, "null"]
      properties:
        start: {type: string, format: date-time}
        step_seconds: {type: integer}
        players: {$ref: "#/Series"}
    totals:
      type: object
      properties:
        matches_started: {type: integer}
        matches_completed: {type: integer}
        matches_abandoned: {type: integer}
        matches_lost: {type: integer}
        visitors: {type: integer}
        returned_1d: {type: integer}
        returned_7d: {type: integer}
        stay_median_seconds: {type: [number, "null"], description: An estimate.}
        connections_new: {type: integer}
        turned_away: {type: integer, description: The next three and server_errors together.}
        turned_away_connection_limit: {type: integer}
        turned_away_address_limit: {type: integer}
        turned_away_origin: {type: integer}
        turned_away_reason: {type: [string, "null"], description: The most frequent reason.}
        resumes: {type: integer}
        resumes_done: {type: integer}
        resumes_failed: {type: integer}
        messages: {type: integer}
        refused: {type: integer}
        requests_in_time: {type: integer}
        requests_missed: {type: integer}
        down_seconds: {type: integer}
        names_reported: {type: integer}
        seats_left: {type: integer}
        server_errors: {type: integer}
        rooms_moved: {type: integer}
        rooms_move_failed: {type: integer}
        rooms_restored: {type: integer}
        rooms_dealt_anew: {type: integer}
        pause_max_seconds: {type: number}
        scalings: {type: integer}
        launches_failed: {type: integer}
        ready_seconds: {type: [number, "null"], description: The median.}
        short_minutes: {type: number, description: The time with more players than seats.}
        last_short_at: {type: [string, "null"], format: date-time, description: Within 35 days.}
    answered_by: {$ref: "#/AnsweredBy"}

Minutes:
  type: object
  required: [minutes, more]
  properties:
    minutes:
      description: "The last 4,320 minutes before `before`, each as [seconds since 1970, players, waiting, cost]."
      type: array
      items: {type: array, items: {type: [number, "null"]}, minItems: 4, maxItems: 4}
    more: {type: boolean}
    external_capacity: {type: number}
    external_within_limits: {type: number}
    server_limit: {type: [number, "null"]}
    answered_by: {$ref: "#/AnsweredBy"}

NodeHistory:
  description: Since the node's start.
  type: object
  required: [range, source, step_seconds, players]
  properties:
    range: {type: string}
    source: {type: string}
    start: {type: [string, "null"], format: date-time}
    step_seconds: {type: integer}
    players: {$ref: "#/Series"}
    rooms: {$ref: "#/Series"}
    connections: {$ref: "#/Series"}
    cpu: {$ref: "#/Series"}
    memory_bytes: {$ref: "#/Series"}
    commit_p99_seconds: {$ref: "#/Series"}
    network_in: {$ref: "#/Series"}
    network_out: {$ref: "#/Series"}
    answered_by: {$ref: "#/AnsweredBy"}

Events:
  description: Each node keeps its last 256 events for scalers that become reachable later.
  type: object
  required: [source, events]
  properties:
    source: {type: string}
    omitted: {type: integer, description: "Beyond 256 KiB, the oldest scalings are left out."}
    events:
      description: Newest first.
      type: array
      items:
        type: object
        required: [at, kind, text]
        properties:
          at: {type: string, format: date-time}
          kind: {$ref: "#/EventKind"}
          text: {type: string}
          from: {type: integer}
          to: {type: integer}
          node: {type: string}
          until: {type: string, format: date-time, description: The last start of a `deploy`.}
          by: {type: string}
          claimed: {type: boolean, description: The client gave itself the name in `by`.}
    answered_by: {$ref: "#/AnsweredBy"}

EventKind:
  description: |
    - `scaling`: the number of servers changes.
    - `failure`: a node or launch fails, rooms are lost, or a quorum goes or returns. Failures within 10 s share an event.
    - `deploy`: a node starts with a version that is new to it or the cluster.
    - `operator`: an action succeeds, or a changed policy is loaded.
  enum: [scaling, failure, deploy, operator]

Costs:
  description: Amounts without a price are null. Rates and revenue are for 7 days.
  type: object
  required: [source, days]
  properties:
    source: {type: string}
    currency: {type: [string, "null"]}
    budget: {type: [number, "null"]}
    today: {type: [number, "null"]}
    forecast:
      description: Adds the day's remaining hours as they were a week ago, scaled by today's players, or else the present servers.
      type: [number, "null"]
    week: {type: [number, "null"]}
    week_before: {type: [number, "null"]}
    fixed_per_day: {type: [number, "null"]}
    per_1000_player_hours: {type: [number, "null"]}
    per_1000_matches: {type: [number, "null"], description: Counts only completed matches.}
    revenue_per_1000_matches: {type: [number, "null"]}
    revenue_week: {type: [number, "null"]}
    revenue_field: {type: [string, "null"], description: "The policy's field of `ref`. With it, revenue needs `results`."}
    results:
      description: Sums over the stored results.
      type: [object, "null"]
      properties:
        completed: {type: integer}
        completed_without_amount: {type: integer}
        amount: {type: number, description: The sum over the results that have a winner.}
    days:
      description: Oldest first.
      type: array
      items:
        type: object
        required: [day]
        properties:
          day: {type: string, format: date}
          cost: {type: [number, "null"]}
          player_hours: {type: [number, "null"]}
          matches_started: {type: integer}
          matches_completed: {type: integer}
          matches_abandoned: {type: integer}
          matches_lost: {type: [integer, "null"]}
          visitors: {type: integer}
          returned_1d: {type: integer}
          returned_7d: {type: integer}
          requests_in_time: {type: [integer, "null"]}
          requests_missed: {type: [integer, "null"]}
          down_seconds: {type: [integer, "null"]}
    answered_by: {$ref: "#/AnsweredBy"}

Policies:
  description: The comparison of policies on the recorded history.
  type: object
  required: [source, policies]
  properties:
    source: {type: string}
    computed_at: {type: [string, "null"], format: date-time}
    took_seconds: {type: [number, "null"]}
    from: {type: [string, "null"], format: date-time}
    to: {type: [string, "null"], format: date-time}
    begins_at: {type: [string, "null"], format: date-time, description: Set until there is enough history.}
    currency: {type: [string, "null"]}
    spent: {type: [number, "null"]}
    deviation: {type: [number, "null"], description: How much the backtest differs from `spent`.}
    suggestion: {type: [string, "null"]}
    start: {type: [string, "null"], format: date-time, description: The start of the time axis of `seats`. Its step is step_seconds.}
    step_seconds: {type: integer}
    policies:
      description: The policy in force is first. The fields after wanted_now are null before the first run.
      type: array
      items:
        type: object
        required: [name, in_force]
        properties:
          name: {type: string}
          label: {type: string}
          in_force: {type: boolean}
          switchable: {type: boolean}
          wanted_now: {type: [integer, "null"], description: "Servers for the present load, before holds and cooldowns."}
          cost: {type: [number, "null"]}
          short_minutes: {type: [number, "null"]}
          short_minutes_28d: {type: [number, "null"]}
          players_waited: {type: [integer, "null"]}
          least_free: {type: [number, "null"]}
          scalings: {type: [integer, "null"]}
          reversals: {type: [integer, "null"]}
          seats: {type: [array, "null"], items: {type: [number, "null"]}}
    answered_by: {$ref: "#/AnsweredBy"}

BackupPage:
  type: object
  required: [rows, count, total]
  properties:
    rows: {type: string, description: "The rows in the format of a backup, as URL-safe base64."}
    count: {type: integer}
    total: {type: integer, description: About how many rows all pages have.}
    cursor: {type: [string, "null"]}
    answered_by: {$ref: "#/AnsweredBy"}

Webhooks:
  type: object
  required: [keepers]
  properties:
    undelivered: {type: [integer, "null"], description: The events that the site has not accepted yet.}
    keepers:
      type: array
      items:
        type: object
        required: [node, role]
        properties:
          node: {type: string}
          role: {enum: [sender, standby, copying, failing, unknown]}
          site: {type: [string, "null"], description: "The scheme, host and port of `webhook-url`."}
          undelivered: {type: [integer, "null"]}
          oldest_undelivered_seconds: {type: [integer, "null"]}
          last_failure: {type: [string, "null"]}
          paused_seconds: {type: [integer, "null"], description: The rest of the pause that `Retry-After` asked for.}
          bytes: {type: [integer, "null"]}
          bytes_max: {type: [integer, "null"]}
          problem: {type: [string, "null"]}
    answered_by: {$ref: "#/AnsweredBy"}

AnsweredBy: {type: string, description: The node that the answer comes from.}
BytesPerSecond: {type: [integer, "null"]}
Maxima: {type: array, items: {type: [number, "null"]}, description: The maximum in each step; null for a gap.}
Means: {type: array, items: {type: [number, "null"]}, description: The mean of each step; null for a gap.}
MemberState: {enum: [joining, warming, standby, ready, draining], description: A server on standby waits without rooms.}
MemberStatus: {enum: [alive, suspect, failed, left]}
Modes: {type: array, items: {enum: [server, balancer, scaler]}}
Names: {type: array, items: {type: string}}
Series: {type: array, items: {type: [number, "null"]}, description: A value for each step; null for a gap.}
