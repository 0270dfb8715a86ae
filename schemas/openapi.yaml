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
      description: Repeat the request after a 503 or a timeout. An ID opens one room, also through a failover.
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
        "409": {$ref: "#/components/responses/Refusal", description: The ID has another order.}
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
        "409": {$ref: "#/components/responses/Refusal", description: The match has another result.}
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
          description: That of the previous page.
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
                  answered_by: {$ref: "reports.yaml#/AnsweredBy"}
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
        - {name: cursor, in: query, description: That of the previous page., schema: {type: string}}
      responses:
        "200":
          description: The page. The last one is empty, and has no cursor.
          content: {application/json: {schema: {$ref: "reports.yaml#/BackupPage"}}}
        default: {$ref: "#/components/responses/Refusal"}

  /v1/webhooks:
    get:
      operationId: getWebhooks
      tags: [webhooks]
      summary: The backlog of events, and the latest attempts.
      responses:
        "200":
          description: The report.
          content: {application/json: {schema: {$ref: "reports.yaml#/Webhooks"}}}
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
          content: {application/json: {schema: {$ref: "reports.yaml#/Status"}}}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/members:
    get:
      operationId: getMembers
      tags: [reports]
      summary: The members.
      responses:
        "200":
          description: The report.
          content: {application/json: {schema: {$ref: "reports.yaml#/Members"}}}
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
      responses:
        "200":
          description: The report.
          content: {application/json: {schema: {$ref: "reports.yaml#/Rooms"}}}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/rooms/{code}:
    get:
      operationId: getRoom
      tags: [reports]
      summary: One room, without cards.
      parameters:
        - {name: code, in: path, required: true, schema: {type: string, pattern: "^[0-9A-HJKMNP-TV-Za-hjkmnp-tv-z]{6}$"}}
      responses:
        "200":
          description: The report.
          content: {application/json: {schema: {$ref: "reports.yaml#/Room"}}}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/keys:
    get:
      operationId: getKeys
      tags: [reports]
      summary: The IDs of the cluster's keys.
      responses:
        "200":
          description: The report.
          content: {application/json: {schema: {$ref: "reports.yaml#/Keys"}}}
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
          content: {application/json: {schema: {$ref: "reports.yaml#/Scaling"}}}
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
      summary: The cluster's figures over time.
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
          content: {application/json: {schema: {oneOf: [{$ref: "reports.yaml#/History"}, {$ref: "reports.yaml#/Minutes"}]}}}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/nodes/{name}/history:
    get:
      operationId: getNodeHistory
      tags: [reports]
      summary: A node's figures over time.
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
          content: {application/json: {schema: {$ref: "reports.yaml#/NodeHistory"}}}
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
          schema: {$ref: "reports.yaml#/EventKind"}
      responses:
        "200":
          description: The report.
          content: {application/json: {schema: {$ref: "reports.yaml#/Events"}}}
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
          content: {application/json: {schema: {$ref: "reports.yaml#/Costs"}}}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/policies:
    get:
      operationId: getPolicies
      tags: [reports]
      summary: What other policies would have cost.
      responses:
        "200":
          description: The report.
          content: {application/json: {schema: {$ref: "reports.yaml#/Policies"}}}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/rollout:
    get:
      operationId: getRollout
      tags: [reports]
      summary: The latest rollout.
      responses:
        "200":
          description: The report.
          content: {application/json: {schema: {$ref: "reports.yaml#/Rollout"}}}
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
      summary: Moves a server's rooms away.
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
  /v1/forget:
    post:
      operationId: forget
      tags: [actions]
      summary: Gives up a failed member.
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
                lost: {type: [string, "null"], minLength: 1, description: Names with commas.}
                database:
                  type: [boolean, "null"]
                  description: Instead, go on with a PostgreSQL database that the store has refused.
                by: {$ref: "#/components/schemas/By"}
              anyOf:
                - properties: {lost: {type: "null"}}
                - properties: {database: {enum: [false, null]}}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/downgrade:
    post:
      operationId: downgrade
      tags: [actions]
      summary: Prepares the return to the previous minor release.
      description: Release 0.4.0 reads all files of this release, so the request changes nothing.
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
                policy: {type: [string, "null"], minLength: 1, description: Null goes back to the file.}
                until: {type: [string, "null"], format: date-time, minLength: 1}
                by: {$ref: "#/components/schemas/By"}
      responses:
        "200": {$ref: "#/components/responses/Done"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/rollout/start:
    post:
      operationId: startRollout
      tags: [actions]
      summary: Replaces the launched servers.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [version]
              properties:
                version: {type: string, minLength: 1}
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
      summary: A match has its one result.
      security: []
      parameters:
        - $ref: "#/components/parameters/WebhookID"
        - $ref: "#/components/parameters/WebhookTimestamp"
        - $ref: "#/components/parameters/WebhookSignature"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [type, timestamp, data]
              properties:
                type: {const: match.ended}
                timestamp: {type: string, format: date-time}
                data: {$ref: "#/components/schemas/Result"}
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
            schema:
              type: object
              required: [type, timestamp, data]
              properties:
                type: {const: match.started}
                timestamp: {type: string, format: date-time}
                data: {$ref: "#/components/schemas/StartedMatch"}
      responses:
        2XX: {$ref: "#/components/responses/Delivered"}
        default: {$ref: "#/components/responses/NotDelivered"}
  player.reported:
    post:
      operationId: playerReported
      summary: A player was reported. It needs `webhook-events`.
      security: []
      parameters:
        - $ref: "#/components/parameters/WebhookID"
        - $ref: "#/components/parameters/WebhookTimestamp"
        - $ref: "#/components/parameters/WebhookSignature"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [type, timestamp, data]
              properties:
                type: {const: player.reported}
                timestamp: {type: string, format: date-time}
                data: {$ref: "#/components/schemas/ReportedPlayer"}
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
            schema:
              type: object
              required: [type, timestamp, data]
              properties:
                type: {const: scaling}
                timestamp: {type: string, format: date-time}
                data: {$ref: "#/components/schemas/ScalingEvent"}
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
            schema:
              type: object
              required: [type, timestamp, data]
              properties:
                type: {const: alarm}
                timestamp: {type: string, format: date-time}
                data: {$ref: "#/components/schemas/AlarmEvent"}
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
            schema:
              type: object
              required: [type, timestamp, data]
              properties:
                type: {const: test}
                timestamp: {type: string, format: date-time}
                data: {$ref: "#/components/schemas/TestEvent"}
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
          maxItems: 0
          additionalProperties: false
          properties:
            target: {type: [integer, "null"], minimum: 1, maximum: 25, default: 7}
            turn_seconds: {type: [integer, "null"], minimum: 0, maximum: 300, default: 30, description: 0 has no limit.}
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
        watchers: {type: [boolean, "null"], default: false}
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
        pool: {$ref: "#/components/schemas/Pool", description: Only before the end.}
        seats: {type: array, items: {$ref: "#/components/schemas/Seat"}, description: Only before the end.}
        result: {oneOf: [{$ref: "#/components/schemas/Result"}, {type: "null"}]}
    Result:
      type: object
      required: [id, room, ref, pool, reason, winner, score, ended_at, seats, hands]
      properties:
        id: {type: string}
        room: {type: string}
        ref: {$ref: "#/components/schemas/Ref"}
        pool: {$ref: "#/components/schemas/Pool"}
        reason: {enum: [completed, conceded, forfeit, no_show, abandoned, cancelled, lost]}
        winner: {type: [integer, "null"], description: A team.}
        score: {type: array, items: {type: integer}, description: "For each team; all 0 for `lost`."}
        ended_at: {type: [string, "null"], format: date-time, description: "Null for `lost`."}
        seats: {type: array, items: {$ref: "#/components/schemas/Seat"}}
        hands: {type: array, items: {$ref: "#/components/schemas/Hand"}}
        record:
          description: The moves in a compact form, for `hokmd verify`. A lost match has none, nor one of release 0.3.0.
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
              hand: {type: integer, description: 0 before the first.}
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
    Pool:
      description: The pool, perhaps empty, if `quick` formed the match from signed users. Null for a rematch too.
      type: [string, "null"]
    Seat:
      type: object
      required: [seat, team, user, name, bot, bot_moves, absent, replaced_by]
      properties:
        seat: {type: integer}
        team: {type: integer}
        user: {type: [string, "null"], description: "Null for a guest, a bot or an erased user."}
        name: {type: [string, "null"]}
        bot: {type: boolean}
        bot_moves: {type: integer}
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
