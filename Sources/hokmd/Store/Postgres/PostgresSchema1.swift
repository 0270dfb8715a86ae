/// Version 1 of the schema `hokmd`. Only the views `results` and `seats` are an interface for the site.
///
/// | table | rows |
/// |---|---|
/// | `store` | one, with the fencing token and the `PostgresSummary` |
/// | `rooms` | a `SavedRoom` sealed by a `RecordCipher` |
/// | `entries` | a `StoredEntry` in `ref`, `data` and `rest`; the other columns repeat parts of it for the indexes |
/// | `revocations` | a `Revocation` with a checksum |
/// | `mentions`, `match_facts`, `seat_facts` | `DerivedRows` |
///
/// `store.token` is the fencing token. A primary that acquires the database sets it to a random number, and each
/// write adds 1. So a statement fails after another primary has acquired the database, and on a server that lacks
/// one of the present owner's writes.
enum PostgresSchema1 {
    static let script = [tables, views, fence, commits].joined(separator: "\n")

    static let tableCount = 7

    /// By default, millions of results would delay the vacuum of the small partial indexes for days.
    private static let tables = """
        CREATE TABLE hokmd.store (
            id boolean PRIMARY KEY DEFAULT true CHECK (id), version integer NOT NULL DEFAULT 0,
            lineage bigint NOT NULL DEFAULT 0, view bigint NOT NULL DEFAULT 0,
            token bigint NOT NULL DEFAULT 0, summary bytea);
        INSERT INTO hokmd.store DEFAULT VALUES;
        CREATE TABLE hokmd.rooms (code bigint PRIMARY KEY, sealed bytea NOT NULL)
            WITH (fillfactor = 70, toast_tuple_target = 8160);
        CREATE TABLE hokmd.revocations (
            id bigint PRIMARY KEY, stored_at bigint NOT NULL, value bytea NOT NULL);
        CREATE INDEX revocation_ages ON hokmd.revocations (stored_at, id);
        CREATE TABLE hokmd.entries (
            key text COLLATE "C" PRIMARY KEY, event text, time bigint NOT NULL,
            delivered boolean NOT NULL, stage smallint NOT NULL, stored_at bigint NOT NULL, due bigint,
            ref bytea NOT NULL, data bytea NOT NULL, rest bytea NOT NULL)
            WITH (toast_tuple_target = 8160, autovacuum_vacuum_scale_factor = 0.03);
        CREATE INDEX orders ON hokmd.entries (key) WHERE stage = 0;
        CREATE INDEX events ON hokmd.entries (time, key) WHERE event IS NOT NULL;
        CREATE INDEX undelivered ON hokmd.entries (time, key) WHERE event IS NOT NULL AND NOT delivered;
        CREATE INDEX schedule ON hokmd.entries (due, key) WHERE due IS NOT NULL;
        CREATE INDEX ages ON hokmd.entries (stage, stored_at, key);
        CREATE TABLE hokmd.mentions (
            user_hash bigint, time bigint, key text COLLATE "C", PRIMARY KEY (user_hash, time, key));
        CREATE TABLE hokmd.match_facts (
            id text COLLATE "C" PRIMARY KEY, room text, pool text, reason text, winner integer,
            score integer[], ended_at timestamptz);
        CREATE INDEX match_ends ON hokmd.match_facts (ended_at);
        CREATE TABLE hokmd.seat_facts (
            match_id text COLLATE "C", seat integer, team integer, user_id text, name text, bot boolean,
            bot_moves integer, absent boolean, forfeited boolean, won boolean,
            PRIMARY KEY (match_id, seat));
        CREATE INDEX seat_users ON hokmd.seat_facts (user_id) WHERE user_id IS NOT NULL;
        """

    /// `jsonb` would refuse `\u0000`, and reorder a `ref`. PostgreSQL allows no writes through a view with a join.
    private static let views = """
        CREATE VIEW hokmd.results AS
            SELECT id, room, pool, reason, winner, score, ended_at, delivered,
                convert_from(nullif(ref, ''), 'UTF8')::json AS ref,
                convert_from(data, 'UTF8')::json AS data
            FROM hokmd.match_facts LEFT JOIN hokmd.entries ON key = id;
        CREATE VIEW hokmd.seats AS
            SELECT match_id, seat, team, user_id, name, bot, bot_moves, absent, forfeited, won, ended_at
            FROM hokmd.seat_facts LEFT JOIN hokmd.match_facts ON id = match_id;
        """

    /// A function keeps its plans, also behind PgBouncer. They must use the indexes even if they were made for
    /// empty tables. The limit for locks keeps the statements that a node has given up from piling up.
    private static let settings = """
        LANGUAGE plpgsql SET plan_cache_mode = force_generic_plan SET enable_seqscan = off
        SET jit = off SET lock_timeout = '2s'
        """

    private static let fenced =
        "RAISE 'another primary has claimed it, or it has gone back in time'"

    private static let fence = """
        CREATE FUNCTION hokmd.holds(held bigint) RETURNS boolean STABLE LANGUAGE plpgsql AS $$
        BEGIN
            IF NOT EXISTS (SELECT FROM hokmd.store WHERE id AND token = held) THEN \(fenced); END IF;
            RETURN true;
        END $$;

        CREATE FUNCTION hokmd.size() RETURNS bigint LANGUAGE sql SET lock_timeout = '2s' AS $$
            SELECT sum(pg_total_relation_size(name))::bigint
            FROM unnest('{\(dataTables)}'::regclass[]) name
        $$;

        CREATE FUNCTION hokmd.make_durable() RETURNS void LANGUAGE plpgsql AS $$
        BEGIN
            IF current_setting('synchronous_commit') NOT IN ('on', 'remote_apply') THEN
                SET LOCAL synchronous_commit = on;
            END IF;
            SET LOCAL client_min_messages = warning;
        END $$;

        CREATE FUNCTION hokmd.claim(
            old_lineage bigint, old_view bigint, new_lineage bigint, new_view bigint, new_token bigint)
        RETURNS SETOF hokmd.store \(settings) AS $$
        BEGIN
            PERFORM hokmd.make_durable();
            RETURN QUERY UPDATE hokmd.store SET lineage = new_lineage, view = new_view, token = new_token
                WHERE id AND lineage = old_lineage AND view = old_view RETURNING *;
            IF NOT FOUND THEN \(fenced); END IF;
        EXCEPTION WHEN lock_not_available THEN
            RAISE 'hokmd.store is locked: an earlier commit waits for a synchronous standby or a disk, %',
                'or another session holds a lock';
        END $$;
        """

    /// All tables but `store`.
    static let dataTables =
        "hokmd.rooms, hokmd.revocations, hokmd.entries, hokmd.mentions, hokmd.match_facts, hokmd.seat_facts"

    /// A commit is one statement. So it takes one round trip, and a frozen primary holds no lock.
    private static let commits = """
        CREATE FUNCTION hokmd.read(held bigint, codes bigint[], keys text[])
        RETURNS TABLE (key text, ref bytea, data bytea, rest bytea, code bigint) STABLE \(settings) AS $$
        BEGIN
            PERFORM hokmd.holds(held);
            RETURN QUERY SELECT e.key, e.ref, e.data, e.rest, NULL::bigint
                FROM hokmd.entries e WHERE e.key = ANY (keys)
                UNION ALL SELECT NULL, NULL, r.sealed, NULL, r.code
                FROM hokmd.rooms r WHERE r.code = ANY (codes);
        END $$;

        CREATE FUNCTION hokmd.write(
            held bigint, new_summary bytea, old_codes bigint[], codes bigint[], records bytea[],
            users bigint[], revoked_at bigint[], revocations bytea[], old_keys text[], keys text[],
            events text[], times bigint[], deliveries bigint[], stages bigint[], ages bigint[], dues bigint[],
            refs bytea[], bodies bytea[], rests bytea[],
            old_matches text[], matches json, seats json, old_mentions json, new_mentions json)
        RETURNS void \(settings) AS $$
        BEGIN
            PERFORM hokmd.make_durable();
            UPDATE hokmd.store SET token = held + 1, summary = new_summary WHERE id AND token = held;
            IF NOT FOUND THEN \(fenced); END IF;
            IF cardinality(old_codes) > 0 THEN DELETE FROM hokmd.rooms WHERE code = ANY (old_codes); END IF;
            IF cardinality(codes) > 0 THEN
                INSERT INTO hokmd.rooms SELECT * FROM unnest(codes, records)
                ON CONFLICT (code) DO UPDATE SET sealed = excluded.sealed;
            END IF;
            IF cardinality(users) > 0 THEN
                INSERT INTO hokmd.revocations SELECT * FROM unnest(users, revoked_at, revocations)
                ON CONFLICT (id) DO UPDATE SET stored_at = excluded.stored_at, value = excluded.value;
            END IF;
            IF cardinality(old_keys) > 0 THEN DELETE FROM hokmd.entries WHERE key = ANY (old_keys); END IF;
            IF cardinality(keys) > 0 THEN
                INSERT INTO hokmd.entries SELECT * FROM unnest(
                    keys, events, times, deliveries::integer[]::boolean[], stages, ages, dues,
                    refs, bodies, rests);
            END IF;
            IF cardinality(old_matches) > 0 THEN
                DELETE FROM hokmd.match_facts WHERE id = ANY (old_matches);
                DELETE FROM hokmd.seat_facts WHERE match_id = ANY (old_matches);
            END IF;
            IF matches IS NOT NULL THEN
                INSERT INTO hokmd.match_facts
                    SELECT * FROM json_populate_recordset(NULL::hokmd.match_facts, matches);
                INSERT INTO hokmd.seat_facts
                    SELECT * FROM json_populate_recordset(NULL::hokmd.seat_facts, seats);
            END IF;
            IF old_mentions IS NOT NULL THEN
                DELETE FROM hokmd.mentions WHERE ctid = ANY (ARRAY(
                    SELECT (SELECT ctid FROM hokmd.mentions m
                        WHERE (m.user_hash, m.time, m.key) = (o.user_hash, o.time, o.key))
                    FROM json_populate_recordset(NULL::hokmd.mentions, old_mentions) o));
            END IF;
            IF new_mentions IS NOT NULL THEN
                INSERT INTO hokmd.mentions
                    SELECT * FROM json_populate_recordset(NULL::hokmd.mentions, new_mentions)
                    ON CONFLICT DO NOTHING;
            END IF;
        END $$;
        """
}
