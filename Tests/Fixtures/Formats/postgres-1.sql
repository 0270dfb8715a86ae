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
            SELECT * FROM json_populate_recordset(NULL::hokmd.mentions, new_mentions);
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
INSERT INTO hokmd.rooms VALUES (0, '\xf8ea0cf4f7582c8fd3b60cd1eaa48d2df5b3202849ec225ff2fecc6b13595d708f91a11e38c9b86723343d1e70a25ba69badeb00b8278ba50063b6e1dbbaa51199137c4c3888e648e106c7df18d49bcbc6a0b9bbd2609d1eb54998da7323bb0605ccc2bed2a236e84c0cc5d0d15ed4640ec018257008e40ea4465e3a91fcfdf21fce3b5f041f4405603aa8cfea24950fd72736f74ef8c6ab7f28d9fc87ef');
INSERT INTO hokmd.rooms VALUES (9, '\xf8ea0cf4f8582c8fd3b60cd1eaa48d2df5b3202849ec225ff2fecc6b132d896030a86326f8062d9281c2959ffc88855078f83eaa86fa72f63db5f7150fd462a30ad6f63a341ae9ab97f020a5858b2f0e8db2e88b944aadd6442da41140f78237b784f6d81f741e7f46f7e7d3d826c6dde1bb7fbeee96371aae00e958b36180732281e6cd799077a41d48c533e50bcb6ceed3932b93196d0cb35d22fc8e5d219216d8bb7bb05514d7f776013625449d713d69e1aa46ec7d345a90994d9cdf8ece1bdff95465589fc1418173b849b9ad1550da39871a082aa3edcebd1402d688be5c6947ed02e409645ce99ff10006b279b54b48a80c217baa1c6ccc5ec1d5b3c7419e7525c4783ad84a3964132a5e9ea10ddafc66778923e8440ce52992a54ba76ef0a2e6481e0bb3f42f9a7bdc1db42d268f0c398b29a55612f276455398c96bd11171b5cf52970e5a5a07700668d35c3e8039c8b4168ad14b0ee1c65dd17a49ea639061f0e926126519f06198f69054e31be7bea941bad0f4f771ecc9080298522472cf2785e5ec50a48f6373a14721aa4a5cb587eaba8f9054c6e02153750e22dfb850585cb324d4d3e8aa4b644e4f8d415cad9b05d2628ba9d1a3fb43a5fcdb3e7300e76730b9809ff3247e84d45c0b462cc9b03a38a72bf6aa736f83ea2108835629125f73fa067bc8c6425882ddca55c266398680f714ed1757a7d7d53810be52b41dafe23a0c06c95e1ad8734eb5f3d25ca0546775b270613ae7aabd8fdd86064f08b34b6cafda8af6270786fb5c4f10a6108b77f3950fd6fd8990a3763d320ca2b7814645e7d12463f9297d66e78379092043e5cf42094aede76d23fdfdf020fcd6eafe829b853f91953db741efb15a5c0569ecc4cdac1e9c3fc7e1370761cf24d579b9e2d49dcbe82478f23eb5a426136e2072ee2187f97f44c5df8b6373d82e448148606355c2e4aa394aca4732ee8844339448cb103cdee7ddb878be7ee525882b030ebd00e68b6bb733ed04a19602ac9519fbb5b4de87f2efd1e498ff5686c569911f59613b3384a9820a3a8ae0275394ae23e76ef94f6c90c43cec41fd3b4ba73048c789a47c92979fa456b4d8bb968694a5a594a973c564dc2fc15ba7a8afe45e29118118464037065600a123f9c529335a42e95fcc3fd9108029fb1e562058ea36b0f1e72ed4f3b9db8e5acdb73c212a21f27f6cb0f7dd869a9b667a6941b6c8f9f50b6182c30727de2e8c196c526086e90c8193ecaf99ae69c20dfcdbeedde8b9ae25ce9927c8c98e88b775f6835fa74dba962a9cc33bdb86058e6318c94a2c7ade704c201699558b3b6522555351ad3b8b34a0627455df');
INSERT INTO hokmd.store VALUES (true, 1, -9223372036854775808, 3, 352357827290451600, '\x6ea8b2c3e83b30600180808080808080808001030107e807d00fb8170104000000000000000502000000000000000400000000000000020000000000000001000000000000003c0700000000000000');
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
