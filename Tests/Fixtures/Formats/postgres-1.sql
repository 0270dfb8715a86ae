-- Version 1 of the schema hokmd with StoreRow.sample, from pg_dump --inserts --no-owner.
SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;
CREATE SCHEMA hokmd;
SET default_tablespace = '';
SET default_table_access_method = heap;
CREATE TABLE hokmd.store (
    id boolean DEFAULT true NOT NULL,
    version integer DEFAULT 0 NOT NULL,
    lineage bigint DEFAULT 0 NOT NULL,
    view bigint DEFAULT 0 NOT NULL,
    token bigint DEFAULT 0 NOT NULL,
    summary bytea,
    CONSTRAINT store_id_check CHECK (id)
);
CREATE FUNCTION hokmd.claim(old_lineage bigint, old_view bigint, new_lineage bigint, new_view bigint, new_token bigint) RETURNS SETOF hokmd.store
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET lock_timeout TO '2s'
    AS $$
BEGIN
    PERFORM hokmd.make_durable();
    RETURN QUERY UPDATE hokmd.store SET lineage = new_lineage, view = new_view, token = new_token
        WHERE id AND lineage = old_lineage AND view = old_view RETURNING *;
    IF NOT FOUND THEN RAISE 'another primary has claimed it, or it has gone back in time'; END IF;
EXCEPTION WHEN lock_not_available THEN
    RAISE 'hokmd.store is locked: an earlier commit waits for a synchronous standby or a disk, %',
        'or another session holds a lock';
END $$;
CREATE FUNCTION hokmd.holds(held bigint) RETURNS boolean
    LANGUAGE plpgsql STABLE
    AS $$
BEGIN
    IF NOT EXISTS (SELECT FROM hokmd.store WHERE id AND token = held) THEN RAISE 'another primary has claimed it, or it has gone back in time'; END IF;
    RETURN true;
END $$;
CREATE FUNCTION hokmd.make_durable() RETURNS void
    LANGUAGE plpgsql
    AS $$
BEGIN
    IF current_setting('synchronous_commit') NOT IN ('on', 'remote_apply') THEN
        SET LOCAL synchronous_commit = on;
    END IF;
    SET LOCAL client_min_messages = warning;
END $$;
CREATE FUNCTION hokmd.read(held bigint, codes bigint[], keys text[]) RETURNS TABLE(key text, ref bytea, data bytea, rest bytea, code bigint)
    LANGUAGE plpgsql STABLE
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET lock_timeout TO '2s'
    AS $$
BEGIN
    PERFORM hokmd.holds(held);
    RETURN QUERY SELECT e.key, e.ref, e.data, e.rest, NULL::bigint
        FROM hokmd.entries e WHERE e.key = ANY (keys)
        UNION ALL SELECT NULL, NULL, r.sealed, NULL, r.code
        FROM hokmd.rooms r WHERE r.code = ANY (codes);
END $$;
CREATE FUNCTION hokmd.size() RETURNS bigint
    LANGUAGE sql
    SET lock_timeout TO '2s'
    AS $$
    SELECT sum(pg_total_relation_size(name))::bigint
    FROM unnest('{hokmd.rooms, hokmd.revocations, hokmd.entries, hokmd.mentions, hokmd.match_facts, hokmd.seat_facts}'::regclass[]) name
$$;
CREATE FUNCTION hokmd.write(held bigint, new_summary bytea, old_codes bigint[], codes bigint[], records bytea[], users bigint[], revoked_at bigint[], revocations bytea[], old_keys text[], keys text[], events text[], times bigint[], deliveries bigint[], stages bigint[], ages bigint[], dues bigint[], refs bytea[], bodies bytea[], rests bytea[], old_matches text[], matches json, seats json, old_mentions json, new_mentions json) RETURNS void
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET lock_timeout TO '2s'
    AS $$
BEGIN
    PERFORM hokmd.make_durable();
    UPDATE hokmd.store SET token = held + 1, summary = new_summary WHERE id AND token = held;
    IF NOT FOUND THEN RAISE 'another primary has claimed it, or it has gone back in time'; END IF;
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
CREATE TABLE hokmd.entries (
    key text NOT NULL COLLATE pg_catalog."C",
    event text,
    "time" bigint NOT NULL,
    delivered boolean NOT NULL,
    stage smallint NOT NULL,
    stored_at bigint NOT NULL,
    due bigint,
    ref bytea NOT NULL,
    data bytea NOT NULL,
    rest bytea NOT NULL
)
WITH (toast_tuple_target='8160', autovacuum_vacuum_scale_factor='0.03');
CREATE TABLE hokmd.match_facts (
    id text NOT NULL COLLATE pg_catalog."C",
    room text,
    pool text,
    reason text,
    winner integer,
    score integer[],
    ended_at timestamp with time zone
);
CREATE TABLE hokmd.mentions (
    user_hash bigint NOT NULL,
    "time" bigint NOT NULL,
    key text NOT NULL COLLATE pg_catalog."C"
);
CREATE VIEW hokmd.results AS
 SELECT match_facts.id,
    match_facts.room,
    match_facts.pool,
    match_facts.reason,
    match_facts.winner,
    match_facts.score,
    match_facts.ended_at,
    entries.delivered,
    (convert_from(NULLIF(entries.ref, '\x'::bytea), 'UTF8'::name))::json AS ref,
    (convert_from(entries.data, 'UTF8'::name))::json AS data
   FROM (hokmd.match_facts
     LEFT JOIN hokmd.entries ON ((entries.key = match_facts.id)));
CREATE TABLE hokmd.revocations (
    id bigint NOT NULL,
    stored_at bigint NOT NULL,
    value bytea NOT NULL
);
CREATE TABLE hokmd.rooms (
    code bigint NOT NULL,
    sealed bytea NOT NULL
)
WITH (fillfactor='70', toast_tuple_target='8160');
CREATE TABLE hokmd.seat_facts (
    match_id text NOT NULL COLLATE pg_catalog."C",
    seat integer NOT NULL,
    team integer,
    user_id text,
    name text,
    bot boolean,
    bot_moves integer,
    absent boolean,
    forfeited boolean,
    won boolean
);
CREATE VIEW hokmd.seats AS
 SELECT seat_facts.match_id,
    seat_facts.seat,
    seat_facts.team,
    seat_facts.user_id,
    seat_facts.name,
    seat_facts.bot,
    seat_facts.bot_moves,
    seat_facts.absent,
    seat_facts.forfeited,
    seat_facts.won,
    match_facts.ended_at
   FROM (hokmd.seat_facts
     LEFT JOIN hokmd.match_facts ON ((match_facts.id = seat_facts.match_id)));
INSERT INTO hokmd.entries VALUES ('/e', 'alarm', 4, false, 1, 4, 0, '\x31', '\x32323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232', '\xa2c903d46511ae160005066d73675f2f6501090000000500000000000000ffffffffffffffff0404001029c5121e8b10cec1a8d347fa7f003bdd04010006');
INSERT INTO hokmd.entries VALUES ('a', NULL, 1, false, 0, 1, NULL, '\x31', '\x32323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232', '\x84a2ce8175c2f64f0000056d73675f6101090000000500000000000000ffffffffffffffff0101001029c5121e8b10cec1a8d347fa7f003bdd010006');
INSERT INTO hokmd.entries VALUES ('b', 'match.ended', 3, false, 1, 3, 3, '\x31', '\x32323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232', '\xf57ae4ab3d4a57230001056d73675f6201090000000500000000000000ffffffffffffffff0303001029c5121e8b10cec1a8d347fa7f003bdd03010306');
INSERT INTO hokmd.entries VALUES ('c', 'match.ended', 2, true, 2, 2, NULL, '\x31', '\x32323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232323232', '\x566dc16dd2c8f29c0001056d73675f6303090000000500000000000000ffffffffffffffff0202001029c5121e8b10cec1a8d347fa7f003bdd020006');
INSERT INTO hokmd.entries VALUES ('d', NULL, 1, true, 3, 1, NULL, '\x', '\x', '\x587228f111b266bd0001056d73675f6403090000000500000000000000ffffffffffffffff01010010cae66941d9efbd404e4d88758ea67670010006');
INSERT INTO hokmd.rooms VALUES (0, '\xf8ea0cf4abcd80c46474226581ed3d651eb5b1ecd9d83775ebba5ee33d248a9cef9f78e0c7247412f403e8ab1565445286a61c3d6b58527d56bb25a1e081dcf5cd75b97c656e4d5bf63643be3bf1db6b1bab2ceb141c32b09a18855f690236f1c933ae2674929a372add779ad5740e8d4022ab409a4a771bba437213f1ec83711153c89f975f6fb113c37a3f90d070276b44a89c1726b78ae51d99fa4b7e');
INSERT INTO hokmd.rooms VALUES (9, '\xf8ea0cf4accd80c46474226581ed3d651eb5b1ecd9d83775ebba5ee30c68646aa52b85576802f9eefa196c5a4b74072c91b1a0698269e0fd99353960397883e0f3b20948f9513f1106bbf51ea79e7d92812521170fc23821d1ac979a1ea65dfd168e959d1c9ab9eb9ceb37f74631d617c7dd446508d3ea66b79b71f87b63730369b3dbdd5a2ff7ea65820d965b61e53cbea4b46518ff46688029d21d54e7c37a0d45cf4c94d548d5f07251239ca272db3cecfca8c5b2a41aba3d7573fc7d288d8bc4f226af55e96759ab280b43d6719477632b0d5a2f5c453d020f6381f93836b864283aa59c2b03ba1bee4b1bb0531b4f3f047c7d28f10790701d0e4f4cf956dfdea74d4bb4ca35cc3a00d89f72bef8c053eab6cd88c93bfbf5c7c6c89ab3fae3ccc20d4adb3b9cbf6d1aad92d8604d20dbe4b887a021223f125a8b21a88ee68eaff9d2e34a96388760b411a8e817675fa1c68291f71c8278f82b8a0820bbd1a7762319ae2f65fd183d7fa10b4eee1fc2c123b5438b3b854b2b47100391b71b16224996aaf48afa8f4e6e038107fa33ae252a80d8d20fd9da98cc7ca7f136361116f24db52731bdde1987b5830bf5e259df2d30dfa55264c24ca05e3f1ad83e0d6dd3891b37f56cb32e2e661debe5b41b61699714d48d5611f01f44ea42dd64734f01350d81c1b1ec803a8f000687b866d1bb6c30589f4e18ca3ca9c5fea280c69e6355e9bcf7d63b66fb50240fe2e50e3f6ab7330d68eaa3269b34f1116ea3cbe9a831b750167a766b5d8ce8404b29c19424dd4e5946f46c90a2848c33cf9152bc1fdcf0b51a72927f787959363785ea578b94e36d267c8836086305996ceab01ef7fb2ff52768a0307a55647bf54bf699e170c222e445324e3e50f83f16b538ad0d2c0970c6381e6044876b6d75cd30e093843505c7363b0056a13a9088e9dd21152a092daac5aad13aa6d51187321109c36bfe3e74516e141a9ac00f48336c05bc1d7bacc678e04a5564ed7f52711438a5db2137d11cbd55758581ece2f71341a918e7496bc5257ac2a7398d17de538b531ac662b6b8ef4c991d3bd753bfb45fa17fcad8d6369c15c3beb1c0f6b4d8006e29e7d0ea7add5029d5c5902f66ea677e8b1d1b559b4f0cb9c028138e9513ac11778d1c79d69aea44d549735a4cb18b7b953505e58f75e837098ee42a6c925138eec855004d9b0bc3c91bcc9368dd00642a994d55c53dc12f93256a5a051f9d101c5a5ae8aba41ffbc848284e740a3dae9c4b121976ede3b6806181750b49e8bc1696378578feb9db9a613c86ab692b447dc8691bb5cc81df28ea4f8a1000d0c4e57512f8d41ebe6532606f2e');
INSERT INTO hokmd.store VALUES (true, 1, -9223372036854775808, 3, 2096223595688367002, '\x6ea8b2c3e83b30600180808080808080808001030107e807d00fb8170104000000000000000502000000000000000400000000000000020000000000000001000000000000003c0700000000000000');
ALTER TABLE ONLY hokmd.entries
    ADD CONSTRAINT entries_pkey PRIMARY KEY (key);
ALTER TABLE ONLY hokmd.match_facts
    ADD CONSTRAINT match_facts_pkey PRIMARY KEY (id);
ALTER TABLE ONLY hokmd.mentions
    ADD CONSTRAINT mentions_pkey PRIMARY KEY (user_hash, "time", key);
ALTER TABLE ONLY hokmd.revocations
    ADD CONSTRAINT revocations_pkey PRIMARY KEY (id);
ALTER TABLE ONLY hokmd.rooms
    ADD CONSTRAINT rooms_pkey PRIMARY KEY (code);
ALTER TABLE ONLY hokmd.seat_facts
    ADD CONSTRAINT seat_facts_pkey PRIMARY KEY (match_id, seat);
ALTER TABLE ONLY hokmd.store
    ADD CONSTRAINT store_pkey PRIMARY KEY (id);
CREATE INDEX ages ON hokmd.entries USING btree (stage, stored_at, key);
CREATE INDEX events ON hokmd.entries USING btree ("time", key) WHERE (event IS NOT NULL);
CREATE INDEX match_ends ON hokmd.match_facts USING btree (ended_at);
CREATE INDEX orders ON hokmd.entries USING btree (key) WHERE (stage = 0);
CREATE INDEX revocation_ages ON hokmd.revocations USING btree (stored_at, id);
CREATE INDEX schedule ON hokmd.entries USING btree (due, key) WHERE (due IS NOT NULL);
CREATE INDEX seat_users ON hokmd.seat_facts USING btree (user_id) WHERE (user_id IS NOT NULL);
CREATE INDEX undelivered ON hokmd.entries USING btree ("time", key) WHERE ((event IS NOT NULL) AND (NOT delivered));
