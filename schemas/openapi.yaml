openapi: 3.1.0
info:
  title: hokmd
  version: v1
  license: {name: Apache-2.0, identifier: Apache-2.0}
  description: |
    The admin port of a node, and the webhooks that a cluster posts to its site. Any node can answer.
    Players use a WebSocket at the player port instead: see `client-message.schema.json` and
    `server-message.schema.json`.

    A body must be `application/json` and may have 16 KiB. Times must be in the years 1900 to 2999.
    An answer names the query parameters that had no effect in its header `Ignored-Parameters`.
    Later releases may add fields to answers and webhooks.
servers:
  - url: http://127.0.0.1:7801
security:
  - token: []
tags:
  - {name: matches, description: "The matches of a site. They need the role `site` or `operate`."}
  - {name: users, description: "They need the role `site` or `operate`, and are recorded in the audit log."}
  - {name: webhooks, description: The delivery of events to the site.}
  - {name: reports, description: "They need the role `look` or `operate`."}
  - {name: actions, description: "They need the role `operate`, and are recorded in the audit log."}

paths:
  /v1/matches/{id}:
    put:
      operationId: orderMatch
      tags: [matches]
      summary: Orders a match.
      description: >-
        Repeat the request after a 503 or a timeout. An ID opens only one room, even across a failover, and stays used
        after its result is deleted. A server accepts at most as many unfinished orders as its `capacity`.
      parameters:
        - name: id
          in: path
          required: true
          description: Chosen by the site. It may not consist of dots only.
          schema: {type: string, pattern: "^[A-Za-z0-9_.:-]{1,64}$", not: {pattern: "^\\.+$"}}
          example: league-7
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Order"}
            example:
              seats: [{user: u1}, {user: u2}, {user: u3}, {bot: strong}]
              options: {target: 7}
              ref: {stake: 50}
      responses:
        "201": {$ref: "#/components/responses/Match", description: The order is stored.}
        "200": {$ref: "#/components/responses/Match", description: The same order was stored before.}
        "409": {$ref: "#/components/responses/Refusal", description: A different order has this ID.}
        default: {$ref: "#/components/responses/Refusal"}
    get:
      operationId: getMatch
      tags: [matches]
      summary: Returns a match, with its result once it has ended.
      parameters:
        - $ref: "#/components/parameters/MatchID"
      responses:
        "200": {$ref: "#/components/responses/Match"}
        default: {$ref: "#/components/responses/Refusal"}
    delete:
      operationId: cancelMatch
      tags: [matches]
      summary: Cancels a match, and tells its players. It then has the result `cancelled`.
      parameters:
        - $ref: "#/components/parameters/MatchID"
      responses:
        "200": {$ref: "#/components/responses/Match"}
        "409": {$ref: "#/components/responses/Refusal", description: The match already has a different result.}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/matches/{id}/record:
    get:
      operationId: getMatchRecord
      tags: [matches]
      summary: Returns each move of an ended match, as a replay file that the page and `hokmd verify` read.
      parameters:
        - $ref: "#/components/parameters/MatchID"
      responses:
        "200":
          description: A header, and then the finished hands.
          content:
            application/json:
              schema:
                type: array
                minItems: 1
                items:
                  oneOf: [{$ref: "#/components/schemas/RecordHeader"}, {$ref: "#/components/schemas/RecordedHand"}]
        "409": {$ref: "#/components/responses/Refusal", description: The match has not ended.}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/matches/{id}/replay:
    get:
      operationId: getReplayKey
      tags: [matches]
      summary: Returns the key with which the game's page shows an ended match to any person, at `#replay=KEY`.
      parameters:
        - $ref: "#/components/parameters/MatchID"
      responses:
        "200":
          description: The key. Each request returns another one, and all stay valid.
          content:
            application/json:
              schema: {type: object, required: [replay], properties: {replay: {type: string}}}
        "409": {$ref: "#/components/responses/Refusal", description: The match has not ended.}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/entries/{id}:
    delete:
      operationId: withdrawEntry
      tags: [matches]
      summary: Makes an entry of a pool unusable, unless a match has used it. The answer holds for 30 days.
      parameters:
        - name: id
          in: path
          required: true
          description: The claim `hokm.entry`.
          schema: {type: string, pattern: "^[A-Za-z0-9_.:-]{1,64}$", not: {pattern: "^\\.+$"}}
          example: entry-7
      responses:
        "200":
          description: Refund the entry if it is not `used`. Otherwise the result of `match` repeats it.
          content:
            application/json:
              schema:
                type: object
                required: [id, used, match]
                properties:
                  id: {type: string}
                  used: {type: boolean}
                  match: {type: [string, "null"]}
        "409":
          $ref: "#/components/responses/Refusal"
          description: A match that a restore has lost may have used it. Refund it unless one of your results has it.
        default: {$ref: "#/components/responses/Refusal"}
  /v1/matches:
    get:
      operationId: listMatches
      tags: [matches]
      summary: Lists ended matches by their end time, or running ones by their ID.
      description: A result that waited for a disk appears later with its earlier time, so let `since` overlap by some minutes.
      parameters:
        - name: user
          in: query
          description: Only the matches of this user.
          schema: {type: string, minLength: 1, maxLength: 128}
        - name: pool
          in: query
          allowEmptyValue: true
          description: Only the matches of this pool. The empty text is the pool of the users whose tokens name none.
          schema: {type: string, maxLength: 128}
        - name: state
          in: query
          allowEmptyValue: true
          description: "`running` is `waiting` or `playing`. Only `ended` takes `since`."
          schema: {enum: [ended, running, waiting, playing], default: ended}
        - name: since
          in: query
          allowEmptyValue: true
          schema: {type: string, format: date-time}
        - name: limit
          in: query
          allowEmptyValue: true
          schema: {type: integer, minimum: 1, maximum: 1000, default: 100}
        - name: cursor
          in: query
          allowEmptyValue: true
          description: The cursor from the previous page.
          schema: {type: string, maxLength: 200}
      responses:
        "200":
          description: A page.
          content:
            application/json:
              schema:
                type: object
                required: [matches, cursor]
                properties:
                  matches: {type: array, items: {$ref: "#/components/schemas/Match"}}
                  cursor: {type: [string, "null"], description: Null on the last page. Any page may be shorter than `limit` or empty.}
                  answered_by: {$ref: "#/components/schemas/AnsweredBy"}
        default: {$ref: "#/components/responses/Refusal"}

  /v1/users/mute:
    post:
      operationId: muteUser
      tags: [users]
      summary: Silences a user at all tables, and with all earlier tokens. Later tokens need the claim `muted`.
      description: A token without `iat` counts as an earlier one.
      requestBody: {$ref: "#/components/requestBodies/User"}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/users/remove:
    post:
      operationId: removeUser
      tags: [users]
      summary: Takes a user from all tables, and refuses the user's earlier tokens.
      description: A token without `iat` counts as an earlier one.
      requestBody: {$ref: "#/components/requestBodies/User"}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/users/erase:
    post:
      operationId: eraseUser
      tags: [users]
      summary: Takes a user's ID, name and chat out of the rooms, the stored events and the replicas' files.
      description: The user leaves all tables. Each `ref` stays as it is. Repeat the request after a 409 or a 503.
      requestBody: {$ref: "#/components/requestBodies/User"}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        "409": {$ref: "#/components/responses/Refusal", description: A match runs or an event is on its way to the site.}
        default: {$ref: "#/components/responses/Refusal"}

  /v1/backup:
    get:
      operationId: getBackupPage
      tags: [matches]
      summary: A page of the store's orders, results and revocations, for `hokmd backup`. It needs the role `operate`.
      parameters:
        - {name: cursor, in: query, description: The cursor from the previous page., schema: {type: string}}
      responses:
        "200":
          description: The page. The last one is empty, and has no cursor.
          content: {application/json: {schema: {$ref: "#/components/schemas/BackupPage"}}}
        default: {$ref: "#/components/responses/Refusal"}

  /v1/webhooks:
    get:
      operationId: getWebhooks
      tags: [webhooks]
      summary: The backlog of events, and the latest attempts.
      responses:
        "200":
          description: The report.
          content: {application/json: {schema: {$ref: "#/components/schemas/Webhooks"}}}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/webhooks/test:
    post:
      operationId: testWebhook
      tags: [webhooks]
      summary: Posts the event `test` to the site.
      requestBody: {$ref: "#/components/requestBodies/Action"}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/webhooks/resend:
    post:
      operationId: resendWebhooks
      tags: [webhooks]
      summary: Posts stored events again, with their previous `webhook-id`.
      description: Give `id` or `since`. Without them, all undelivered events are posted now. The role `site` may do this.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                id: {type: [string, "null"], minLength: 1, description: The ID of a match.}
                since: {type: [string, "null"], format: date-time, minLength: 1}
                by: {$ref: "#/components/schemas/By"}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/webhooks/give-up:
    post:
      operationId: giveUpWebhooks
      tags: [webhooks]
      summary: Stops posting undelivered events, which may then be deleted.
      description: Give either `id` or `before`.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                id: {type: [string, "null"], minLength: 1, description: The ID of a match.}
                before: {type: [string, "null"], format: date-time, minLength: 1}
                by: {$ref: "#/components/schemas/By"}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Refusal"}

  /:
    get:
      operationId: getDashboard
      tags: [reports]
      summary: The dashboard.
      security: []
      responses:
        "200": {description: Success., content: {text/html: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Refusal"}
  /healthz:
    get:
      operationId: getHealth
      tags: [reports]
      summary: Whether the process works.
      security: []
      responses:
        "200": {description: Success., content: {text/plain: {schema: {type: string}}}}
        "503": {description: The reason., content: {text/plain: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Refusal"}
  /readyz:
    get:
      operationId: getReadiness
      tags: [reports]
      summary: Whether the node can serve players.
      security: []
      responses:
        "200": {description: Success., content: {text/plain: {schema: {type: string}}}}
        "503": {description: The reason., content: {text/plain: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Refusal"}
  /metrics:
    get:
      operationId: getMetrics
      tags: [reports]
      summary: Metrics in the text format of Prometheus.
      parameters:
        - name: nodes
          in: query
          description: With `own`, the metrics `hokmd_node_…` cover only this node.
          schema: {type: string, enum: [all, own], default: all}
      responses:
        "200": {description: Success., content: {text/plain: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/status:
    get:
      operationId: getStatus
      tags: [reports]
      summary: The cluster and its alarms.
      responses:
        "200":
          description: The report.
          content: {application/json: {schema: {$ref: "#/components/schemas/Status"}}}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/members:
    get:
      operationId: getMembers
      tags: [reports]
      summary: The members.
      responses:
        "200":
          description: The report.
          content: {application/json: {schema: {$ref: "#/components/schemas/Members"}}}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/rooms:
    get:
      operationId: getRooms
      tags: [reports]
      summary: The rooms of this node.
      parameters:
        - name: limit
          in: query
          schema: {type: integer, minimum: 1, maximum: 10000, default: 10000}
        - name: forward
          in: query
          description: Also asks the other servers, and lists up to `limit` rooms of each in `elsewhere`.
          schema: {type: boolean, default: false}
      responses:
        "200":
          description: The report.
          content: {application/json: {schema: {$ref: "#/components/schemas/Rooms"}}}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/rooms/{code}:
    get:
      operationId: getRoom
      tags: [reports]
      summary: One room, without cards.
      parameters:
        - {name: code, in: path, required: true, description: "With `timeline`, also the ID of a match.", schema: {type: string}}
        - name: forward
          in: query
          description: Asks the room's owner. Otherwise a node without the room only names its servers.
          schema: {type: boolean, default: false}
        - name: timeline
          in: query
          description: Asks all nodes what has happened in the room, which may have ended.
          schema: {type: boolean, default: false}
      responses:
        "200":
          description: The report.
          content: {application/json: {schema: {$ref: "#/components/schemas/Room"}}}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/interruptions:
    get:
      operationId: getInterruptions
      tags: [reports]
      summary: The rooms that were interrupted or lost within 30 s of a time.
      parameters:
        - {name: at, in: query, required: true, schema: {type: string, format: date-time}}
      responses:
        "200":
          description: The report.
          content:
            application/json:
              schema:
                type: object
                required: [rooms, missing]
                properties:
                  rooms: {$ref: "#/components/schemas/Names"}
                  missing: {$ref: "#/components/schemas/Names", description: The nodes that have failed or did not answer.}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/keys:
    get:
      operationId: getKeys
      tags: [reports]
      summary: The IDs of the cluster's keys.
      responses:
        "200":
          description: The report.
          content: {application/json: {schema: {$ref: "#/components/schemas/Keys"}}}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/scaling:
    get:
      operationId: getScaling
      tags: [reports]
      summary: The scaler and its decisions.
      parameters:
        - name: changes
          in: query
          allowEmptyValue: true
          description: With 1, or with `before`, `decisions` has the changes of 35 days.
          schema: {type: integer, enum: [0, 1]}
        - name: before
          in: query
          allowEmptyValue: true
          schema: {type: string, format: date-time}
        - name: limit
          in: query
          allowEmptyValue: true
          schema: {type: integer, minimum: 1, maximum: 50, default: 50}
      responses:
        "200":
          description: The report.
          content: {application/json: {schema: {$ref: "#/components/schemas/Scaling"}}}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/scaling/trace:
    get:
      operationId: getTrace
      tags: [reports]
      summary: The scaler's measurements, a line a minute.
      responses:
        "200": {description: Success., content: {text/csv: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/history:
    get:
      operationId: getHistory
      tags: [reports]
      summary: The cluster's metrics over time.
      parameters:
        - name: range
          in: query
          allowEmptyValue: true
          description: >-
            Steps have 2 minutes for `24h`, 15 for `7d`, and an hour for `35d`. `live` is the node's own last hour in
            steps of 5 s, without `week_ago`, `forecast` and totals about scaling.
          schema: {enum: [live, 24h, 7d, 35d], default: 24h}
        - name: minutes
          in: query
          allowEmptyValue: true
          description: With a value such as 1, the answer has single minutes.
          schema: {type: string, maxLength: 200}
        - name: before
          in: query
          allowEmptyValue: true
          description: A time of RFC 3339. It is ignored without `minutes`.
          schema: {type: string, maxLength: 200}
      responses:
        "200":
          description: The report.
          content: {application/json: {schema: {oneOf: [{$ref: "#/components/schemas/History"}, {$ref: "#/components/schemas/Minutes"}]}}}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/nodes/{name}/history:
    get:
      operationId: getNodeHistory
      tags: [reports]
      summary: A node's metrics over time.
      parameters:
        - {name: name, in: path, required: true, schema: {type: string, pattern: "^[A-Za-z0-9._-]{1,63}$"}}
        - name: range
          in: query
          allowEmptyValue: true
          description: "`24h` has steps of a minute."
          schema: {enum: [live, 24h], default: 24h}
      responses:
        "200":
          description: The report.
          content: {application/json: {schema: {$ref: "#/components/schemas/NodeHistory"}}}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/events:
    get:
      operationId: getEvents
      tags: [reports]
      summary: Scalings, failures, deployments and operators' actions.
      parameters:
        - name: range
          in: query
          allowEmptyValue: true
          schema: {enum: [live, 24h, 7d, 35d], default: 24h}
        - name: kind
          in: query
          allowEmptyValue: true
          schema: {$ref: "#/components/schemas/EventKind"}
      responses:
        "200":
          description: The report.
          content: {application/json: {schema: {$ref: "#/components/schemas/Events"}}}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/costs:
    get:
      operationId: getCosts
      tags: [reports]
      summary: What the servers cost.
      parameters:
        - name: days
          in: query
          allowEmptyValue: true
          schema: {type: integer, minimum: 1, maximum: 400, default: 35}
      responses:
        "200":
          description: The report.
          content: {application/json: {schema: {$ref: "#/components/schemas/Costs"}}}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/policies:
    get:
      operationId: getPolicies
      tags: [reports]
      summary: What other policies would have cost.
      responses:
        "200":
          description: The report.
          content: {application/json: {schema: {$ref: "#/components/schemas/Policies"}}}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/rollout:
    get:
      operationId: getRollout
      tags: [reports]
      summary: The latest rollout.
      responses:
        "200":
          description: The report.
          content: {application/json: {schema: {$ref: "#/components/schemas/Rollout"}}}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/machines:
    get:
      operationId: getMachines
      tags: [reports]
      summary: The servers and balancers that the scaler has launched.
      responses:
        "200":
          description: The report.
          content: {application/json: {schema: {$ref: "#/components/schemas/Machines"}}}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/machines/trial:
    get:
      operationId: getTrial
      tags: [reports]
      summary: How far the machine of the running trial has come.
      responses:
        "200":
          description: The report.
          content: {application/json: {schema: {$ref: "#/components/schemas/Trial"}}}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/config:
    get:
      operationId: getConfig
      tags: [reports]
      summary: The cluster's configuration, and where this machine's files differ. It has no secret.
      responses:
        "200":
          description: The report.
          content: {application/json: {schema: {$ref: "#/components/schemas/Config"}}}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/log-level:
    get:
      operationId: getLogLevel
      tags: [reports]
      summary: This node's log level.
      responses:
        "200":
          description: The report.
          content: {application/json: {schema: {$ref: "#/components/schemas/LogLevelReport"}}}
        default: {$ref: "#/components/responses/Refusal"}
    post:
      operationId: setLogLevel
      tags: [actions]
      summary: Changes this node's log level, until its next reload.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [level]
              properties:
                level: {$ref: "#/components/schemas/LogLevel"}
                by: {$ref: "#/components/schemas/By"}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Refusal"}

  /v1/announce:
    post:
      operationId: announce
      tags: [actions]
      summary: Shows a line to every player.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [text]
              properties:
                text: {type: string, minLength: 1, maxLength: 512, description: One visible line of at most 512 bytes.}
                by: {$ref: "#/components/schemas/By"}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/drain:
    post:
      operationId: drain
      tags: [actions]
      summary: Moves a node's rooms and players away.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                node: {type: [string, "null"], minLength: 1, description: By default the node that is asked.}
                by: {$ref: "#/components/schemas/By"}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/invite:
    post:
      operationId: invite
      tags: [actions]
      summary: Issues an invitation for one new node.
      description: "`done` is the command for the new machine. It is secret until it is used."
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                expires:
                  description: How long the invitation is valid; more than 0, and up to 24h.
                  type: [string, "null"]
                  pattern: "^([0-9]{1,9}(\\.[0-9]{1,9})?(us|ms|s|m|h|d))+$"
                  default: 1h
                by: {$ref: "#/components/schemas/By"}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/token:
    post:
      operationId: token
      tags: [actions]
      summary: Issues a token for the dashboard, on a node without a token file.
      description: "`done` is the token. It is secret, and valid on this node for 12 hours or until its restart."
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                by: {$ref: "#/components/schemas/By"}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/forget:
    post:
      operationId: forget
      tags: [actions]
      summary: Removes a failed member that will not return.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [node]
              properties:
                node: {type: string, minLength: 1}
                by: {$ref: "#/components/schemas/By"}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/leave:
    post:
      operationId: leave
      tags: [actions]
      summary: Takes this node out of its cluster for good, and then stops it.
      description: The answer is 503 while a large store is still being copied. Repeat the request then.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                by: {$ref: "#/components/schemas/By"}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/recover:
    post:
      operationId: recover
      tags: [actions]
      summary: Continues a cluster that has lost its majority.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                lost: {type: [string, "null"], minLength: 1, description: Comma-separated node names.}
                database:
                  type: [boolean, "null"]
                  description: Instead, go on with a PostgreSQL database that the store has refused.
                by: {$ref: "#/components/schemas/By"}
              not: {required: [lost, database], properties: {lost: {type: string}, database: {const: true}}}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/keys/add:
    post:
      operationId: addKey
      tags: [actions]
      summary: Accepts another cluster key.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [key]
              properties:
                key: {type: string, pattern: "^[A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=$", description: 32 bytes in base64.}
                by: {$ref: "#/components/schemas/By"}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/keys/use:
    post:
      operationId: useKey
      tags: [actions]
      summary: Encrypts with an accepted key.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [id]
              properties:
                id: {type: string, pattern: "^[0-9a-fA-F]{8}$"}
                by: {$ref: "#/components/schemas/By"}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/keys/remove:
    post:
      operationId: removeKey
      tags: [actions]
      summary: Stops accepting a key.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [id]
              properties:
                id: {type: string, pattern: "^[0-9a-fA-F]{8}$"}
                now: {type: [boolean, "null"], description: Also ends the seat tokens that were made with it.}
                by: {$ref: "#/components/schemas/By"}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/policy/switch:
    post:
      operationId: switchPolicy
      tags: [actions]
      summary: Lets another policy decide.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [policy]
              properties:
                policy: {type: [string, "null"], minLength: 1, description: Null returns to the policy that the file selects.}
                until: {type: [string, "null"], format: date-time, minLength: 1}
                by: {$ref: "#/components/schemas/By"}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/config/pull:
    post:
      operationId: pullConfig
      tags: [actions]
      summary: Returns the cluster's values in which this machine's files differ, with the secrets that the node has.
      description: It writes no file. The node stops using the values that it has kept since an upgrade from 0.6.0.
      requestBody: {$ref: "#/components/requestBodies/Action"}
      responses:
        "200":
          description: The values.
          content: {application/json: {schema: {$ref: "#/components/schemas/ConfigExport"}}}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/config/push:
    post:
      operationId: pushConfig
      tags: [actions]
      summary: Gives the cluster this machine's values.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                options:
                  description: >-
                    Options of the cluster, or `policy`, separated by commas. The default is the settings that an
                    alarm of this node names.
                  type: [string, "null"]
                  minLength: 1
                  example: auth,policy
                by: {$ref: "#/components/schemas/By"}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/config/revert:
    post:
      operationId: revertConfig
      tags: [actions]
      summary: Makes a new version with the values of an earlier one. No file changes.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                version:
                  description: The number of one of the last ten versions. The default is the previous one.
                  type: [string, "null"]
                  pattern: "^[0-9]{1,18}$"
                by: {$ref: "#/components/schemas/By"}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/restore/original-is-gone:
    post:
      operationId: confirmOriginal
      tags: [actions]
      summary: Lets a cluster that was founded from a backup send webhooks, change the DNS, and start and end machines.
      requestBody: {$ref: "#/components/requestBodies/Action"}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/machines/return:
    post:
      operationId: returnMachines
      tags: [actions]
      summary: Drains rented machines, and deletes them.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              description: It needs either `node` or `all`.
              properties:
                node: {type: [string, "null"], minLength: 1, description: Names that commas separate.}
                all: {type: boolean}
                by: {$ref: "#/components/schemas/By"}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/machines/try:
    post:
      operationId: startTrial
      tags: [actions]
      summary: Rents one machine, and deletes it again once it is ready.
      requestBody: {$ref: "#/components/requestBodies/Action"}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/machines/cancel:
    post:
      operationId: cancelTrial
      tags: [actions]
      summary: Deletes the machine of the trial without waiting for it.
      requestBody: {$ref: "#/components/requestBodies/Action"}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/rollout/start:
    post:
      operationId: startRollout
      tags: [actions]
      summary: Replaces the launched servers, and then the launched balancers.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              description: It needs either `version` or `renew`.
              properties:
                version: {type: [string, "null"], minLength: 1}
                renew: {type: boolean, description: "Keeps the version, and replaces all nodes nevertheless."}
                strategy: {type: [string, "null"], minLength: 1}
                by: {$ref: "#/components/schemas/By"}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/rollout/pause:
    post:
      operationId: pauseRollout
      tags: [actions]
      summary: Pauses the rollout.
      requestBody: {$ref: "#/components/requestBodies/Action"}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/rollout/resume:
    post:
      operationId: resumeRollout
      tags: [actions]
      summary: Resumes the rollout.
      requestBody: {$ref: "#/components/requestBodies/Action"}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/rollout/undo:
    post:
      operationId: undoRollout
      tags: [actions]
      summary: Undoes the rollout.
      requestBody: {$ref: "#/components/requestBodies/Action"}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Refusal"}

webhooks:
  match.ended:
    post:
      operationId: matchEnded
      summary: A match has ended. Each match has exactly one result, also the test match of a rollout.
      description: >-
        The `webhook-id` of an order's result depends only on the cluster's name and the order's ID and body. So it stays
        the same even if all disks are lost and the site repeats the order.
      security: []
      parameters:
        - $ref: "#/components/parameters/WebhookID"
        - $ref: "#/components/parameters/WebhookTimestamp"
        - $ref: "#/components/parameters/WebhookSignature"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/MatchEndedWebhook"}
      responses:
        2XX: {$ref: "#/components/responses/Delivered"}
        default: {$ref: "#/components/responses/NotDelivered"}
  match.started:
    post:
      operationId: matchStarted
      summary: A match began. It needs `webhook-events`.
      security: []
      parameters:
        - $ref: "#/components/parameters/WebhookID"
        - $ref: "#/components/parameters/WebhookTimestamp"
        - $ref: "#/components/parameters/WebhookSignature"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/MatchStartedWebhook"}
      responses:
        2XX: {$ref: "#/components/responses/Delivered"}
        default: {$ref: "#/components/responses/NotDelivered"}
  player.reported:
    post:
      operationId: playerReported
      summary: A player was reported. It needs `webhook-events`.
      description: >-
        It is sent once for each pair of reporter and reported person. A room sends at most 64, and ignores the reports
        of spectators once it has sent 16.
      security: []
      parameters:
        - $ref: "#/components/parameters/WebhookID"
        - $ref: "#/components/parameters/WebhookTimestamp"
        - $ref: "#/components/parameters/WebhookSignature"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/PlayerReportedWebhook"}
      responses:
        2XX: {$ref: "#/components/responses/Delivered"}
        default: {$ref: "#/components/responses/NotDelivered"}
  scaling:
    post:
      operationId: scaling
      summary: An action of the scaler ended. It needs `webhook-events`.
      security: []
      parameters:
        - $ref: "#/components/parameters/WebhookID"
        - $ref: "#/components/parameters/WebhookTimestamp"
        - $ref: "#/components/parameters/WebhookSignature"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ScalingWebhook"}
      responses:
        2XX: {$ref: "#/components/responses/Delivered"}
        default: {$ref: "#/components/responses/NotDelivered"}
  alarm:
    post:
      operationId: alarm
      summary: An alarm began or ended. It needs `webhook-events`.
      security: []
      parameters:
        - $ref: "#/components/parameters/WebhookID"
        - $ref: "#/components/parameters/WebhookTimestamp"
        - $ref: "#/components/parameters/WebhookSignature"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/AlarmWebhook"}
      responses:
        2XX: {$ref: "#/components/responses/Delivered"}
        default: {$ref: "#/components/responses/NotDelivered"}
  test:
    post:
      operationId: test
      summary: An operator ran `hokmd webhooks test`. It is not repeated.
      security: []
      parameters:
        - $ref: "#/components/parameters/WebhookID"
        - $ref: "#/components/parameters/WebhookTimestamp"
        - $ref: "#/components/parameters/WebhookSignature"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/TestWebhook"}
      responses:
        2XX: {$ref: "#/components/responses/Delivered"}
        default: {$ref: "#/components/responses/NotDelivered"}

components:
  securitySchemes:
    token:
      type: http
      scheme: bearer
      description: A token of `admin-token-file`. A port on loopback without that file needs none.

  parameters:
    MatchID:
      name: id
      in: path
      required: true
      description: The site's ID. A match that was not ordered has one that begins with `~`, once it has ended.
      schema: {type: string, pattern: "^~?[A-Za-z0-9_.:-]+$", maxLength: 64, not: {pattern: "^~?\\.+$"}}
      example: league-7
    WebhookID:
      name: webhook-id
      in: header
      required: true
      description: The same in each repeat of an event.
      schema: {type: string}
    WebhookTimestamp:
      name: webhook-timestamp
      in: header
      required: true
      description: The time of this attempt, in seconds since 1970.
      schema: {type: string, pattern: "^[0-9]+$"}
    WebhookSignature:
      name: webhook-signature
      in: header
      required: true
      description: A signature by the Standard Webhooks specification for each secret, with spaces between them.
      schema: {type: string, pattern: "^v1,"}

  requestBodies:
    User:
      required: true
      content:
        application/json:
          schema:
            type: object
            required: [user]
            properties:
              user: {type: [string, integer], minLength: 1, maxLength: 128, description: At most 128 bytes.}
              by: {$ref: "#/components/schemas/By"}
    Action:
      content:
        application/json:
          schema: {type: object, properties: {by: {$ref: "#/components/schemas/By"}}}

  responses:
    Match:
      description: The match.
      content: {application/json: {schema: {$ref: "#/components/schemas/Match"}}}
    Done:
      description: The action was carried out.
      content: {application/json: {schema: {type: object, required: [done], properties: {done: {type: string}}}}}
    Refusal:
      description: >-
        400, 405, 413 or 415 `invalid`; 401 `unauthorized`; 403 `forbidden`; 404 `not_found`; 409 `conflict`;
        421 `misdirected`; 501 `unsupported`; 503 `unavailable`, `no_scaler` or `unaudited`.
      content: {application/json: {schema: {$ref: "#/components/schemas/Refusal"}}}
    Delivered:
      description: The site has stored the event, or does not know its type.
    NotDelivered:
      description: >-
        The event is repeated: the result of an order or a pool until it is accepted, any other for three days.
        Redirects are not followed.
      headers:
        Retry-After: {description: The earliest time for the next attempt., schema: {type: string}}

  schemas:
    UserToken:
      description: The claims of the JWT, of up to 8 KiB, that a site signs for a user. Other claims are ignored.
      type: object
      required: [sub, exp]
      properties:
        sub: {type: [string, integer], description: "The user's ID, of at most 128 bytes."}
        exp: {type: number, description: The end of the token's validity. The clocks of site and balancer may differ by a minute.}
        nbf: {type: number, description: The start of its validity.}
        iat: {type: number, description: "When the token was signed, or when its entry was paid."}
        iss: {type: string, description: "It must match `auth-issuer`, if that is set."}
        aud:
          description: It must match `auth-audience`. A token that has it is refused without that option.
          type: [string, array]
          items: {type: string}
        name:
          description: >-
            Shown instead of the name that the client sends. It is cut to 24 characters, and becomes `Player NNN` if the
            word filter refuses it.
          type: string
        picture: {type: string, description: "A URL of up to 512 bytes at a `picture-origin`. Any other is not shown."}
        label: {type: [string, integer], description: "Up to 12 characters, such as a rating. A longer one is not shown."}
        muted: {type: boolean, default: false, description: The user can send neither chat nor reactions.}
        hokm: {$ref: "#/components/schemas/PoolClaim"}
    PoolClaim:
      description: >-
        What `quick` forms a table by. It also takes `options`, `on_absence`, `time_bank`, `time_limit`, `title`,
        `stake`, `hints`, `chat` and `watchers` as an order has them, but `watchers` is true by default.
      type: object
      properties:
        pool: {type: string, description: Users meet only users of the same pool.}
        entry: {type: string, pattern: "^[A-Za-z0-9_.:-]{1,64}$", description: "The ID of a payment, for exactly one match."}
        rating: {type: number, description: A user without one fits every table.}
        max_rating_difference:
          description: The largest difference at a table, however long its users wait. A party counts with its mean.
          type: number
        party:
          description: The first of two users with it waits up to 15 s for the second, and is then matched alone.
          type: string
        avoid:
          description: >-
            Users who never share a pool's table with this one, even in one party. It is enough that one of two users
            lists the other. Orders and tables that users open themselves ignore it.
          type: array
          maxItems: 100
          items: {type: [string, integer]}
        bots: {type: boolean, default: true, description: Whether bots take the remaining seats after 10 s.}
    Order:
      type: object
      required: [seats]
      additionalProperties: false
      properties:
        seats:
          description: In the order of the turns; with four, the seats 0 and 2 are a team. No user may have two seats.
          type: array
          minItems: 2
          maxItems: 4
          items:
            oneOf: [{$ref: "#/components/schemas/UserSeat"}, {$ref: "#/components/schemas/BotSeat"}]
          contains: {$ref: "#/components/schemas/UserSeat"}
        options:
          description: An empty list, as PHP writes it, is an empty object.
          type: [object, array, "null"]
          items: {}
          maxItems: 0
          additionalProperties: false
          properties:
            target: {type: [integer, "null"], minimum: 1, maximum: 25, default: 7}
            turn_seconds: {type: [integer, "null"], minimum: 0, maximum: 300, default: 30, description: 0 means no limit.}
            players: {type: [integer, "null"], minimum: 2, maximum: 4, description: It must be the number of seats.}
            no_trump: {type: [boolean, "null"], default: false}
            redeal: {type: [boolean, "null"], default: false}
        join_within:
          description: How long the room waits for its users, from 1s to 24h, such as `90`, `"90s"` or `"1m30s"`.
          type: [string, number, "null"]
          minimum: 1
          maximum: 86400
          pattern: "^([0-9]{1,9}(\\.[0-9]{1,9})?(us|ms|s|m|h|d))+$|^[0-9]{1,9}(\\.[0-9]{1,9})?$"
          default: 60s
        on_absence: {enum: [bot, forfeit, null], default: bot}
        time_bank:
          description: How long the match waits for each user who may forfeit, from 5s to 30m. By default it is `join_within`, up to 2m.
          type: [string, number, "null"]
          minimum: 5
          maximum: 1800
          pattern: "^([0-9]{1,9}(\\.[0-9]{1,9})?(us|ms|s|m|h|d))+$|^[0-9]{1,9}(\\.[0-9]{1,9})?$"
        time_limit:
          description: >-
            The time that the teams share equally for their turns, from 10s to 4h. It needs a `turn_seconds` above 0. The
            match ends with the first hand after which one team leads and every other team has used its share.
          type: [string, number, "null"]
          minimum: 10
          maximum: 14400
          pattern: "^([0-9]{1,9}(\\.[0-9]{1,9})?(us|ms|s|m|h|d))+$|^[0-9]{1,9}(\\.[0-9]{1,9})?$"
        title: {type: [string, integer, "null"], minLength: 1, maxLength: 48, description: What the match is about.}
        stake: {type: [string, integer, "null"], minLength: 1, maxLength: 24, description: What the page shows as the stake.}
        hints: {type: [boolean, "null"], default: true, description: Whether the page gives hints at this table.}
        chat: {type: [boolean, "null"], default: true, description: "Without it, players have only the ready-made reactions."}
        watchers: {type: [boolean, "null"], default: false, description: Whether spectators can watch.}
        ref: {$ref: "#/components/schemas/Ref"}
    UserSeat:
      type: object
      required: [user]
      additionalProperties: false
      properties:
        user: {type: [string, integer], minLength: 1, maxLength: 128, description: "A token's `sub`, of at most 128 bytes."}
        bot: {type: "null"}
    BotSeat:
      type: object
      required: [bot]
      additionalProperties: false
      properties:
        bot: {enum: [easy, normal, strong]}
        user: {type: "null"}
    Ref:
      description: Any JSON value of the site, of at most 1 KiB. It is null without one.
    Match:
      type: object
      required: [id, room, state, ref, result]
      properties:
        id: {type: string}
        room: {type: string, description: "The code with which the users `join`."}
        state: {enum: [waiting, playing, ended]}
        ref: {$ref: "#/components/schemas/Ref"}
        pool: {$ref: "#/components/schemas/Pool", description: Present only until the match ends.}
        seats: {type: array, items: {$ref: "#/components/schemas/Seat"}, description: Present only until the match ends.}
        score: {type: array, items: {type: integer}, description: For each team. Present only until the match ends.}
        result: {oneOf: [{$ref: "#/components/schemas/Result"}, {type: "null"}]}
    Result:
      type: object
      required: [id, room, ref, pool, reason, winner, score, ended_at, seats, hands]
      properties:
        id: {type: string}
        room: {type: string}
        ref: {$ref: "#/components/schemas/Ref"}
        pool: {$ref: "#/components/schemas/Pool"}
        reason:
          description: "`lost` means that the room is gone from all servers and disks. It is reported after about ten minutes."
          enum: [completed, conceded, time_limit, forfeit, no_show, abandoned, cancelled, lost]
        winner:
          description: >-
            A team. If a match ends as `forfeit` and two teams have not forfeited, the one with more points wins. At equal
            points there is no winner.
          type: [integer, "null"]
        score:
          description: The points that each team has won in the hands. A concession adds none. All are 0 for `lost`.
          type: array
          items: {type: integer}
        ended_at: {type: [string, "null"], format: date-time, description: "Null for `lost`."}
        seats: {type: array, items: {$ref: "#/components/schemas/Seat"}}
        hands: {type: array, items: {$ref: "#/components/schemas/Hand"}}
        record:
          description: >-
            The moves in a compact form, for `hokmd verify`. Lost matches and matches of release 0.3.0 have none.
          type: [string, "null"]
    RecordHeader:
      type: object
      required: [type, version, result, presence, unfinished]
      properties:
        type: {const: hokm_replay}
        version: {const: 1}
        result: {$ref: "#/components/schemas/Result"}
        presence:
          type: array
          items:
            type: object
            required: [type, seat, at, hand, moves]
            properties:
              type: {enum: [joined, left, offline, online, conceded, omitted], description: "`omitted` follows 500 entries."}
              seat: {type: [integer, "null"]}
              at: {type: [string, "null"], format: date-time}
              hand: {type: integer, description: 0 before the first hand.}
              moves: {type: integer, description: The moves of that hand so far.}
        clocks:
          description: Each start and stop of a user's clock. It is missing if none has run.
          type: array
          items:
            type: object
            required: [seat, running, at, left_ms, hand, moves]
            properties:
              seat: {type: integer}
              running: {type: boolean}
              at: {type: string, format: date-time}
              left_ms: {type: integer, description: What was left of the time bank. A pause of hokmd does not lower it.}
              hand: {type: integer}
              moves: {type: integer, description: The moves of that hand so far.}
        unfinished:
          description: The hands that were dealt anew after a restart, and the one in which the match ended early.
          type: array
          items: {$ref: "#/components/schemas/RecordedHand"}
    RecordedHand:
      description: As the protocol's message `replay`, with the cards of all seats.
      type: object
      required: [type, room, hand, options, seats, events]
      properties:
        type: {const: replay}
        room: {type: string}
        hand: {type: integer}
        options: {type: object}
        seats: {type: array, items: {type: object}}
        events:
          type: array
          items:
            type: object
            required: [type]
            additionalProperties: true
            properties:
              type: {type: string}
              by: {enum: [player, timeout, bot, claim], description: Who chose the move.}
              at: {type: string, format: date-time, description: When the move was made. Moves on release 0.5.0 have no time.}
    Pool:
      description: >-
        The pool's name, which may be empty, if `quick` formed the match from signed users. Otherwise null, also for a
        rematch.
      type: [string, "null"]
    Seat:
      type: object
      required: [seat, team, user, name, bot, bot_moves, absent, replaced_by]
      properties:
        seat: {type: integer}
        team: {type: integer}
        user: {type: [string, "null"], description: "Null for a guest, a bot or an erased user."}
        name: {type: [string, "null"]}
        entry: {type: [string, "null"], description: The entry with which the user has paid for a pool's match.}
        bot: {type: boolean}
        bot_moves: {type: integer, description: The moves that a bot made on this seat.}
        absent: {type: boolean}
        forfeited: {type: boolean, description: "Whether this user has forfeited or caused the `no_show`. Of three players, the other two may have completed the match."}
        replaced_by:
          description: A latecomer who took the seat.
          type: [object, "null"]
          required: [user, name]
          properties:
            user: {type: [string, "null"]}
            name: {type: [string, "null"]}
    Hand:
      description: "`hokmd verify` checks the seed against the commitment."
      type: object
      required: [hand, hakem, winner, kot, points, commitment, seed]
      properties:
        hand: {type: integer, description: It may skip numbers after a restart.}
        hakem: {type: integer, description: A seat.}
        winner: {type: integer, description: A team.}
        kot: {enum: [none, kot, hakem_kot]}
        points: {type: integer}
        commitment: {type: string, pattern: "^[0-9a-f]{64}$"}
        seed: {type: string, pattern: "^[0-9a-f]{64}$"}
    MatchEndedWebhook:
      type: object
      required: [type, timestamp, data]
      properties:
        type: {const: match.ended}
        timestamp: {type: string, format: date-time}
        data: {$ref: "#/components/schemas/Result"}
    MatchStartedWebhook:
      type: object
      required: [type, timestamp, data]
      properties:
        type: {const: match.started}
        timestamp: {type: string, format: date-time}
        data: {$ref: "#/components/schemas/StartedMatch"}
    PlayerReportedWebhook:
      type: object
      required: [type, timestamp, data]
      properties:
        type: {const: player.reported}
        timestamp: {type: string, format: date-time}
        data: {$ref: "#/components/schemas/ReportedPlayer"}
    ScalingWebhook:
      type: object
      required: [type, timestamp, data]
      properties:
        type: {const: scaling}
        timestamp: {type: string, format: date-time}
        data: {$ref: "#/components/schemas/ScalingEvent"}
    AlarmWebhook:
      type: object
      required: [type, timestamp, data]
      properties:
        type: {const: alarm}
        timestamp: {type: string, format: date-time}
        data: {$ref: "#/components/schemas/AlarmEvent"}
    TestWebhook:
      type: object
      required: [type, timestamp, data]
      properties:
        type: {const: test}
        timestamp: {type: string, format: date-time}
        data: {$ref: "#/components/schemas/TestEvent"}
    StartedMatch:
      type: object
      required: [id, room, ref, pool, seats]
      properties:
        id: {type: string}
        room: {type: string}
        ref: {$ref: "#/components/schemas/Ref"}
        pool: {$ref: "#/components/schemas/Pool"}
        seats: {type: array, items: {$ref: "#/components/schemas/Seat"}}
    ReportedPlayer:
      type: object
      required: [room, user, name]
      properties:
        room: {type: string}
        user: {type: [string, "null"]}
        name: {type: [string, "null"], description: Null for an erased user.}
        reporter:
          description: Null for a guest who watches without a name.
          type: [object, "null"]
          properties:
            user: {type: [string, "null"]}
            name: {type: [string, "null"]}
        match: {type: [string, "null"], description: Null before the match.}
        reason: {enum: [name, chat, cheating, stalling, other, null], description: Null if the client has stated none.}
        chat:
          description: The players' last 20 lines in this hand and the one before, also of players who have left.
          type: array
          items:
            type: object
            properties:
              seat: {type: integer}
              user: {type: [string, "null"]}
              name: {type: [string, "null"]}
              text: {type: [string, "null"]}
    ScalingEvent:
      type: object
      required: [action, subject, reason, outcome, failure]
      properties:
        action: {enum: [launch, drain, terminate, roll_back]}
        subject: {type: string, description: A server or a version.}
        reason: {type: string}
        outcome: {enum: [done, failed, unknown]}
        failure: {type: [string, "null"]}
    AlarmEvent:
      type: object
      required: [name, state, severity, node, text]
      properties:
        name: {type: string}
        state: {enum: [raised, ended]}
        severity: {enum: [info, warning, critical]}
        node: {type: [string, "null"]}
        text: {type: string}
    TestEvent:
      type: object
      required: [node]
      properties:
        node: {type: string}
    By:
      description: The name that the client gives itself in the audit log; one visible line of at most 64 bytes.
      type: [string, "null"]
      minLength: 1
      maxLength: 64
    LogLevel:
      enum: [trace, debug, info, notice, warning, error, critical]
    LogLevelReport:
      type: object
      required: [level]
      properties:
        level: {$ref: "#/components/schemas/LogLevel"}
    Refusal:
      type: object
      required: [error, reason]
      properties:
        error:
          enum: [invalid, unauthorized, forbidden, not_found, conflict, misdirected, unsupported, unavailable,
                 no_scaler, unaudited]
        reason: {type: string, description: One line for people.}

    # The rest of this file has the operators' reports. docs/monitoring.md explains the metrics.
    # Times are RFC 3339 in UTC, shares go from 0 to 1, and an unknown value is null.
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
            serving: {$ref: "#/components/schemas/Names"}
            draining: {$ref: "#/components/schemas/Names"}
            voters: {$ref: "#/components/schemas/Names"}
        nodes: {type: array, items: {$ref: "#/components/schemas/Node"}}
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
            policy: {$ref: "#/components/schemas/PolicyInForce"}
            instances: {type: integer}
            last_decision: {$ref: "#/components/schemas/Decision"}
            last_action: {$ref: "#/components/schemas/Decision"}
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
            keepers: {$ref: "#/components/schemas/Names"}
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
                connected: {$ref: "#/components/schemas/Names"}
                failing: {$ref: "#/components/schemas/Names"}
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
        alarms: {type: array, items: {$ref: "#/components/schemas/Alarm"}}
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
        status: {$ref: "#/components/schemas/MemberStatus"}
        state: {$ref: "#/components/schemas/MemberState"}
        modes: {$ref: "#/components/schemas/Modes"}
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
        network_in: {$ref: "#/components/schemas/BytesPerSecond"}
        network_out: {$ref: "#/components/schemas/BytesPerSecond"}
        disk_read: {$ref: "#/components/schemas/BytesPerSecond"}
        disk_write: {$ref: "#/components/schemas/BytesPerSecond"}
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
              status: {$ref: "#/components/schemas/MemberStatus"}
              state: {$ref: "#/components/schemas/MemberState"}
              modes: {$ref: "#/components/schemas/Modes"}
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
        rooms: {type: array, items: {$ref: "#/components/schemas/Room"}, description: The rooms of the node that is asked.}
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
                items: {$ref: "#/components/schemas/Room"}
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
        successors: {$ref: "#/components/schemas/Names"}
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
            missing: {$ref: "#/components/schemas/Names", description: The nodes that have failed or did not answer.}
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
        policy: {$ref: "#/components/schemas/PolicyInForce"}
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
        decisions: {type: array, items: {$ref: "#/components/schemas/Decision"}, description: "The last 100 decisions, or the changes asked for."}
        more: {type: [boolean, "null"], description: "While it is true, pass the last `at` as `before`."}
        answered_by: {$ref: "#/components/schemas/AnsweredBy"}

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
        figures: {$ref: "#/components/schemas/DecisionFigures"}
        from: {type: [integer, "null"], description: "Counts all servers, as `to` does."}
        to: {type: [integer, "null"]}
        result: {$ref: "#/components/schemas/DecisionResult"}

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
        answered_by: {$ref: "#/components/schemas/AnsweredBy"}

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
        answered_by: {$ref: "#/components/schemas/AnsweredBy"}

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
            old: {$ref: "#/components/schemas/RolloutSide"}
            new: {$ref: "#/components/schemas/RolloutSide"}
            unmanaged: {$ref: "#/components/schemas/Names", description: The servers that the scaler did not launch.}
        answered_by: {$ref: "#/components/schemas/AnsweredBy"}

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
        players: {$ref: "#/components/schemas/Means"}
        servers: {$ref: "#/components/schemas/Means"}
        rooms: {$ref: "#/components/schemas/Means"}
        connections: {$ref: "#/components/schemas/Means"}
        cpu: {$ref: "#/components/schemas/Means"}
        refused: {$ref: "#/components/schemas/Means", description: Requests a minute.}
        players_max: {$ref: "#/components/schemas/Maxima"}
        waiting: {$ref: "#/components/schemas/Maxima"}
        cpu_max: {$ref: "#/components/schemas/Maxima"}
        commit_p99_seconds: {$ref: "#/components/schemas/Maxima"}
        seats: {$ref: "#/components/schemas/Series", description: The minimum in each step.}
        week_ago: {$ref: "#/components/schemas/Series", description: The players at the same time a week ago.}
        forecast:
          description: >-
            An estimate of the players for two hours. It repeats the numbers of a week ago (of a day ago during the
            first week), scaled by the last hour. It is not the policy's forecast.
          type: [object, "null"]
          properties:
            start: {type: string, format: date-time}
            step_seconds: {type: integer}
            players: {$ref: "#/components/schemas/Series"}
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
        answered_by: {$ref: "#/components/schemas/AnsweredBy"}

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
        answered_by: {$ref: "#/components/schemas/AnsweredBy"}

    NodeHistory:
      description: Since the node's start.
      type: object
      required: [range, source, step_seconds, players]
      properties:
        range: {type: string}
        source: {type: string}
        start: {type: [string, "null"], format: date-time}
        step_seconds: {type: integer}
        players: {$ref: "#/components/schemas/Series"}
        rooms: {$ref: "#/components/schemas/Series"}
        connections: {$ref: "#/components/schemas/Series"}
        cpu: {$ref: "#/components/schemas/Series"}
        memory_bytes: {$ref: "#/components/schemas/Series"}
        commit_p99_seconds: {$ref: "#/components/schemas/Series"}
        network_in: {$ref: "#/components/schemas/Series"}
        network_out: {$ref: "#/components/schemas/Series"}
        answered_by: {$ref: "#/components/schemas/AnsweredBy"}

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
              kind: {$ref: "#/components/schemas/EventKind"}
              text: {type: string}
              from: {type: integer}
              to: {type: integer}
              node: {type: string}
              until: {type: string, format: date-time, description: The last start of a `deploy`.}
              by: {type: string}
              claimed: {type: boolean, description: The client gave itself the name in `by`.}
        answered_by: {$ref: "#/components/schemas/AnsweredBy"}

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
        answered_by: {$ref: "#/components/schemas/AnsweredBy"}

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
        answered_by: {$ref: "#/components/schemas/AnsweredBy"}

    BackupPage:
      type: object
      required: [rows, count, total]
      properties:
        rows: {type: string, description: "The rows in the format of a backup, as URL-safe base64."}
        count: {type: integer}
        total: {type: integer, description: About how many rows all pages have.}
        cursor: {type: [string, "null"]}
        answered_by: {$ref: "#/components/schemas/AnsweredBy"}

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
        answered_by: {$ref: "#/components/schemas/AnsweredBy"}

    AnsweredBy: {type: string, description: The node that the answer comes from.}
    BytesPerSecond: {type: [integer, "null"]}
    Maxima: {type: array, items: {type: [number, "null"]}, description: The maximum in each step; null for a gap.}
    Means: {type: array, items: {type: [number, "null"]}, description: The mean of each step; null for a gap.}
    MemberState: {enum: [joining, warming, standby, ready, draining], description: A server on standby waits without rooms.}
    MemberStatus: {enum: [alive, suspect, failed, left]}
    Modes: {type: array, items: {enum: [server, balancer, scaler]}}
    Names: {type: array, items: {type: string}}
    Series: {type: array, items: {type: [number, "null"]}, description: A value for each step; null for a gap.}
