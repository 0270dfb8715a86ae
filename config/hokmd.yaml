# Every option of hokmd with its default. Remove the `#` only of those that you change, so that a
# later release can improve the others. Start with `hokmd --config FILE`; `hokmd check --config
# FILE` checks a file. Flags override variables, and variables override the file.

# The node's role: `server` hosts rooms, `balancer` keeps the players' connections, `scaler` adds
# and removes servers, and `all` does everything in one process.
# --mode server|balancer|scaler|all, HOKMD_MODE
# mode: all

# The node's name, unique in its cluster: letters, digits, `.`, `_` and `-`. Default: the one in
# `state-dir`, or the host's name.
# --name NODE, HOKMD_NAME
# name: NODE

# The name of the node's cluster. Nodes with another cluster name are ignored.
# --cluster CLUSTER, HOKMD_CLUSTER
# cluster: hokm

# The `gossip` addresses of nodes of the cluster to join. The node tries them until one answers, and
# resolves host names again for each attempt. Default: none: this node founds a cluster.
# --join HOST:PORT, HOKMD_JOIN
# join: [HOST:PORT]

# The UDP and TCP address on which nodes find each other. Port 0 picks a free port. Without a
# `key-file`, the node listens on loopback only. Default: [::]:7946, which is all addresses of IPv6
# and IPv4.
# --gossip HOST:PORT, HOKMD_GOSSIP
# gossip: HOST:PORT

# The TCP address on which a server accepts links from other nodes. Without a `key-file`, the server
# listens on loopback only. Default: [::]:7947.
# --link HOST:PORT, HOKMD_LINK
# link: HOST:PORT

# The ports for additional servers on this machine, such as those that the scaler launches. Each
# server uses two, for `gossip` and `link`.
# --server-ports FIRST-LAST, HOKMD_SERVER_PORTS
# server-ports: 7700-7799

# The host at which other nodes reach this one, if it differs from the listening address. A host
# name is resolved every 10 s. Default: the address at which the first other machine reaches this
# node.
# --advertise HOST, HOKMD_ADVERTISE
# advertise: HOST

# The UDP and TCP port at which other nodes reach `gossip`, if a container or a router maps it to
# another number. Default: the port of `gossip`.
# --advertise-gossip-port PORT, HOKMD_ADVERTISE_GOSSIP_PORT
# advertise-gossip-port: PORT

# The TCP port at which other nodes reach `link`, if it is mapped to another number. Default: the
# port of `link`.
# --advertise-link-port PORT, HOKMD_ADVERTISE_LINK_PORT
# advertise-link-port: PORT

# The computer on which this node runs. The cluster spreads its voters and each room's copies over
# machines. Default: the host name; in a container, a name for the running kernel.
# --machine MACHINE, HOKMD_MACHINE
# machine: MACHINE

# The node's failure domain, such as a rack or a data centre. A room's copy is kept in another zone
# if there is one.
# --zone ZONE, HOKMD_ZONE
# zone: ZONE

# The node's geographic region. Rooms run in the region of the balancer that opened them. Region and
# zone together may have 31 characters.
# --region REGION, HOKMD_REGION
# region: REGION

# The region that holds the copies of this server's rooms. With `other`, rooms survive the loss of
# their region, and each move waits for a round trip between regions.
# --region-copies same|other, HOKMD_REGION_COPIES
# region-copies: same

# Whether this server runs on a spot instance. Its rooms are then copied to servers without this
# option, even if those are in the same zone or in another region.
# --spot true|false, HOKMD_SPOT
# spot: false

# The file with the cluster's keys, one per line. The node encrypts with the first key. `hokmd
# keygen` creates the file. It must be readable only by its owner, or also by its group if root owns
# it. SIGHUP reloads it. Default: none: loopback only.
# --key-file FILE, HOKMD_KEY_FILE
# key-file: FILE

# The folder in which a node stores its votes, the cluster's rooms and the addresses that it needs
# to rejoin. Without it, the node is a new voter after each start.
# --state-dir DIR, HOKMD_STATE_DIR
# state-dir: DIR

# When rooms are written to a `state-dir` of the cluster. `auto` stores a room after each hand. It
# stores each move if the match belongs to an order or a pool, or while no other machine has a copy
# of the room. `move` stores each move, and games wait while no disk works. `off` stores nothing.
# --durability auto|move|off, HOKMD_DURABILITY
# durability: auto

# The number of nodes that must meet to create a new cluster. Set it to more than half of the nodes
# that start together. With 0, a node without `join` creates one alone, and a node with `join` never
# does. From 0 to 200.
# --bootstrap-expect N, HOKMD_BOOTSTRAP_EXPECT
# bootstrap-expect: 0

# The address for players' browsers and WebSocket clients. Port 0 picks a free port, which is
# logged. Default: [::]:8080 in the modes all and balancer.
# --players HOST:PORT, HOKMD_PLAYERS
# players: HOST:PORT

# The address for operators, scrapers and health probes: `hokmd status`, `/metrics`, `/readyz`. An
# address other than loopback needs a token and TLS. Port 0 picks a free port.
# --admin HOST:PORT, HOKMD_ADMIN
# admin: 127.0.0.1:7801

# A file with the admin port's token on one line, or with a line `NAME:ROLE:TOKEN` for each
# operator. It needs the same permissions as `key-file`. Clients must send the token as
# `Authorization: Bearer …`. Default: no token.
# --admin-token-file FILE, HOKMD_ADMIN_TOKEN_FILE
# admin-token-file: FILE

# The file that records operators' actions. Each entry is chained to the previous one with the key
# in `FILE.key`; `hokmd audit verify` checks the chain. The node refuses actions while it cannot
# write the file. Launched servers write to their scaler's audit log.
# --audit-log FILE, HOKMD_AUDIT_LOG
# audit-log: FILE

# How many older files of the audit log are kept, 16 MiB each. If there are more, the node deletes
# the oldest and records that in the audit log. From 1 to 10000.
# --audit-files N, HOKMD_AUDIT_FILES
# audit-files: 64

# This machine's file for the cluster's scaling policy, like `config/policy.yaml`. Default: the
# built-in policy, with all examples.
# --policy FILE, HOKMD_POLICY
# policy: FILE

# Makes the scaler record its decisions without carrying them out, whatever the policy's mode.
# --dry-run true|false, HOKMD_DRY_RUN
# dry-run: false

# The player port's certificate with its chain, as PEM. The port then accepts only HTTPS and wss.
# Default: no TLS.
# --tls-cert FILE, HOKMD_TLS_CERT
# tls-cert: FILE

# The private key of `tls-cert`, as PEM. Default: no TLS.
# --tls-key FILE, HOKMD_TLS_KEY
# tls-key: FILE

# A balancer's plain HTTP address, which redirects to `players`. The limits and the trusted proxies
# of `players` also apply to it.
# --redirect HOST:PORT, HOKMD_REDIRECT
# redirect: HOST:PORT

# The folder into which an ACME client, such as certbot, writes its challenges. Every balancer
# serves them, on `redirect` and on `players`.
# --acme-webroot DIR, HOKMD_ACME_WEBROOT
# acme-webroot: DIR

# Whether the player port uses `tls-cert`. With `false`, only the admin port uses it, which suits a
# node behind a proxy that terminates TLS.
# --players-tls true|false, HOKMD_PLAYERS_TLS
# players-tls: true

# The number of event loops for players' connections, each with a thread. 0 means one for each core
# that the process may use, within a container's CPU limit. From 0 to 256.
# --loops N, HOKMD_LOOPS
# loops: 0

# The maximum number of players on this server who are connected or have just lost their connection.
# Further players get no seat on it. If the server needs seats that absent players hold, it ends the
# room that has been empty for longest. `auto` derives the number at startup from the node's CPU and
# memory.
# --capacity N|auto, HOKMD_CAPACITY
# capacity: auto

# An event loop with 500 players or more refuses new tables while its messages wait longer than
# this. 0 turns that off. From 0 to 40ms.
# --overload-delay TIME, HOKMD_OVERLOAD_DELAY
# overload-delay: 8ms

# How many servers hold each room, including its owner. With 3, acknowledged moves survive the
# failure of two servers at once, and each move waits for both copies. Only a cluster of five or
# more nodes is sure to continue after such a failure. From 2 to 3.
# --replicas N, HOKMD_REPLICAS
# replicas: 2

# This server's share of new rooms, in percent of a normal server's share: 10 for a canary that
# tests a new version. It also applies to rooms that move when servers join or leave. From 1 to
# 1000.
# --weight N, HOKMD_WEIGHT
# weight: 100

# Makes the server join without taking rooms, until the scaler assigns some or no other server is
# left. The scaler sets this for the servers that it launches in a rollout.
# --standby true|false, HOKMD_STANDBY
# standby: false

# The maximum number of player connections; more are refused with 503. From 1 to 1000000.
# --connections-max N, HOKMD_CONNECTIONS_MAX
# connections-max: 20000

# The maximum number of player connections from one IPv4 address or one IPv6 /64; an IPv6 /48 may
# have four times as many. Loopback is not counted. Behind a proxy that `proxy-protocol-from` does
# not name, all players have the proxy's address. From 1 to 1000000.
# --connections-per-address-max N, HOKMD_CONNECTIONS_PER_ADDRESS_MAX
# connections-per-address-max: 256

# How many rooms one address may open in a minute, with `create` or `quick`. A room no longer counts
# once its player has left it. `auto` means 256, or `connections-per-address-max` if that is higher.
# --rooms-per-address-max N|auto|off, HOKMD_ROOMS_PER_ADDRESS_MAX
# rooms-per-address-max: auto

# How many unknown room codes one address may try in a minute. `auto` means 64, or a quarter of
# `connections-per-address-max` if that is higher.
# --wrong-codes-per-address-max N|auto|off, HOKMD_WRONG_CODES_PER_ADDRESS_MAX
# wrong-codes-per-address-max: auto

# A file with the words that are refused in names and chat, one per line. An empty file switches the
# filter off. Default: no filter.
# --word-filter FILE, HOKMD_WORD_FILTER
# word-filter: FILE

# An origin whose web pages may open game connections, besides the built-in client: scheme, host and
# port, as in https://play.example.org. `*` allows every page. Needed if a proxy does not forward
# `Host`. Default: the same host only.
# --allow-origin ORIGIN, HOKMD_ALLOW_ORIGIN
# allow-origin: [ORIGIN]

# A network whose proxies are trusted to report the player's address, such as 10.0.0.0/8. They may
# use the PROXY protocol, version 1 or 2, or `X-Forwarded-For`. From any other address, a PROXY
# protocol header is refused, and `X-Forwarded-For` is ignored.
# --proxy-protocol-from NETWORK, HOKMD_PROXY_PROTOCOL_FROM
# proxy-protocol-from: [NETWORK]

# Whether connections from `proxy-protocol-from` begin with a PROXY protocol header. `required`
# refuses connections without the header. `never` refuses connections with it, and takes the
# player's address from `X-Forwarded-For`. `optional` accepts both, so a client behind a proxy that
# only forwards TCP can forge its address. Default: none: `proxy-protocol-from` needs it.
# --proxy-protocol optional|required|never, HOKMD_PROXY_PROTOCOL
# proxy-protocol: optional|required|never

# How long a player's connection stays open while the room is unreachable. Then it is closed with
# code 1013 (try again later). From 1s to 10m.
# --hold TIME, HOKMD_HOLD
# hold: 30s

# The time over which a stopping node closes its players' connections if no other balancer can take
# them, so that they do not all reconnect at once. Mode `all` uses at most 1s. A client that can
# move to another balancer gets 4s to do so, or this time if it is shorter. From 0 to 10m.
# --drain-spread TIME, HOKMD_DRAIN_SPREAD
# drain-spread: 10s

# The strength of the bots that fill free seats.
# --bots easy|normal|strong, HOKMD_BOTS
# bots: normal

# How long a bot waits before a move: a random time in this range. Use `0` in tests. Below 220ms,
# rooms also skip the pauses in which the web client shows each move.
# --bot-think TIME..TIME, HOKMD_BOT_THINK
# bot-think: 500ms..1400ms

# Adds `GET /v1/echo`, a WebSocket that returns each message of up to 16 MiB. It is meant for
# conformance suites and load generators, so do not enable it on a public port. With `?room=CODE`,
# each message must be smaller than 1 MiB and passes through the server that owns the room's code.
# --echo true|false, HOKMD_ECHO
# echo: false

# The lowest level that is logged. SIGHUP reloads it.
# --log-level trace|debug|info|notice|warning|error|critical, HOKMD_LOG_LEVEL
# log-level: info

# The format of log lines.
# --log-format logfmt|json, HOKMD_LOG_FORMAT
# log-format: logfmt

# Whether players need a token that the site signed. `optional` also admits guests.
# --auth off|optional|required, HOKMD_AUTH
# auth: off

# The JWKS or PEM file with the keys that verify players' tokens.
# --auth-keys-file FILE, HOKMD_AUTH_KEYS_FILE
# auth-keys-file: FILE

# The URL of a JWKS with further public keys. A node with a `state-dir` stores a copy, which it can
# use after a restart.
# --auth-keys-url URL, HOKMD_AUTH_KEYS_URL
# auth-keys-url: URL

# The token's claim that contains the user's ID. Default: `sub`.
# --auth-user-claim TEXT, HOKMD_AUTH_USER_CLAIM
# auth-user-claim: TEXT

# The token's claim that contains the user's name. Default: `name`.
# --auth-name-claim TEXT, HOKMD_AUTH_NAME_CLAIM
# auth-name-claim: TEXT

# The `iss` that a token must have. Default: any.
# --auth-issuer TEXT, HOKMD_AUTH_ISSUER
# auth-issuer: TEXT

# The `aud` that a token must have. Default: none: a token with `aud` is refused.
# --auth-audience TEXT, HOKMD_AUTH_AUDIENCE
# auth-audience: TEXT

# An origin whose pages may show the game in a frame.
# --embed-origin ORIGIN, HOKMD_EMBED_ORIGIN
# embed-origin: [ORIGIN]

# An origin from which the page may load the pictures of users.
# --picture-origin ORIGIN, HOKMD_PICTURE_ORIGIN
# picture-origin: [ORIGIN]

# The path below which the player port serves everything.
# --base-path PATH, HOKMD_BASE_PATH
# base-path: /

# A folder with the page's title, logo, colours, card back and texts.
# --brand-dir DIR, HOKMD_BRAND_DIR
# brand-dir: DIR

# The URL to which nodes with a `state-dir` post each match's result.
# --webhook-url URL, HOKMD_WEBHOOK_URL
# webhook-url: URL

# The file with the `whsec_…` secrets that sign webhooks, one per line. It needs the same
# permissions as `key-file`.
# --webhook-secret-file FILE, HOKMD_WEBHOOK_SECRET_FILE
# webhook-secret-file: FILE

# The file with the value of the webhooks' `Authorization` header. It needs the same permissions as
# `key-file`.
# --webhook-authorization-file FILE, HOKMD_WEBHOOK_AUTHORIZATION_FILE
# webhook-authorization-file: FILE

# The events to post to `webhook-url` besides `match.ended`. Default: only `match.ended`.
# --webhook-events match.ended|match.started|player.reported|scaling|alarm, HOKMD_WEBHOOK_EVENTS
# webhook-events: [match.ended|match.started|player.reported|scaling|alarm]

# The maximum disk space for results, in `state-dir` or in PostgreSQL. From 1MiB to 1TiB.
# --results-size SIZE, HOKMD_RESULTS_SIZE
# results-size: 1GiB

# The file with the libpq URL of a PostgreSQL database that stores the rooms, orders and results.
# The file needs the same permissions as `key-file`. `hokmd store import` moves existing data.
# Default: the built-in store.
# --store-url-file FILE, HOKMD_STORE_URL_FILE
# store-url-file: FILE
