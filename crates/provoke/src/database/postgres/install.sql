-- The undo log and the gate. It follows the view `causet_provoke.current_tables`, `objects.sql`, `large_objects.sql` and `restore.sql`.
--
-- Advisory locks have the key (1667331443, n): n = 0 belongs to the run, and the others are the ticks of the gate.
-- Nothing that runs in a session of the application calls nextval(), which would change what lastval() returns.

CREATE TABLE causet_provoke.tables (
    relation oid PRIMARY KEY, root oid, has_rows boolean, name text, shape text, constraints oid[],
    -- Statements whose $1 is a row as text.
    find_at_place text, find_anywhere text, insert_row text
);

-- `image` is a row as text, and `place` is where an inserted row was put.
CREATE TABLE causet_provoke.pending (root oid, image text COLLATE "C", count bigint, place tid);
CREATE TABLE causet_provoke.kept (LIKE causet_provoke.pending);
-- `plain_message_at` is the time of the client's message. It is NULL if a read may follow in that message, as in a function.
CREATE TABLE causet_provoke.steps (tick integer, root oid, verb text, timing text, plain_message_at timestamptz);
CREATE TABLE causet_provoke.sequences (sequence oid PRIMARY KEY, direction integer, furthest numeric);
CREATE SEQUENCE causet_provoke.tick AS integer;

-- A publication for all tables would refuse deletes from these.
ALTER TABLE causet_provoke.pending REPLICA IDENTITY FULL;
ALTER TABLE causet_provoke.kept REPLICA IDENTITY FULL;
ALTER TABLE causet_provoke.steps REPLICA IDENTITY FULL;

-- The tables that the log no longer covers.
CREATE VIEW causet_provoke.changed_tables AS
SELECT relation, coalesce(present.name, first.name) AS name
FROM causet_provoke.tables AS first FULL JOIN causet_provoke.current_tables AS present USING (relation)
WHERE first.shape IS DISTINCT FROM present.shape
    OR first.has_rows AND 2 <> (
        SELECT count(*) FROM pg_trigger
        WHERE tgrelid = relation AND tgname IN ('causet_provoke_log', 'causet_provoke_truncate') AND tgenabled = 'A'
    );

-- The settings give a row the same text in every session. TG_ARGV[0] is the root, and TG_ARGV[1] its type.
CREATE FUNCTION causet_provoke.log() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET DateStyle = 'ISO, MDY' SET IntervalStyle = postgres SET TimeZone = 'UTC'
SET extra_float_digits = 3 SET bytea_output = hex SET lc_monetary = 'C'
AS $$
DECLARE
    root_table oid := TG_ARGV[0];
    old_image text;
    new_image text;
    log_all_rows text;
BEGIN
    IF TG_OP = 'TRUNCATE' THEN
        log_all_rows := format(
            'INSERT INTO causet_provoke.pending (root, image, count) SELECT $1, (gone.*)::%s::text, -1 FROM ONLY %s AS gone',
            TG_ARGV[1]::oid::regtype, TG_RELID::regclass
        );
        BEGIN
            EXECUTE log_all_rows USING root_table;
        EXCEPTION WHEN undefined_function OR undefined_object THEN
            -- The planner reads the functions of indexes, which may rely on the application's path. This lasts until we return.
            PERFORM set_config('search_path', string_agg(quote_ident(nspname), ', ' ORDER BY oid) || ', pg_temp', true)
            FROM pg_namespace WHERE nspname !~ '^pg_';
            EXECUTE log_all_rows USING root_table;
        END;
        RETURN NULL;
    END IF;

    IF root_table = TG_RELID THEN
        old_image := OLD::text;
        new_image := NEW::text;
    ELSE
        -- A partition may have its columns in another order.
        EXECUTE format('SELECT $1::%1$s::text, $2::%1$s::text', TG_ARGV[1]::oid::regtype)
        INTO old_image, new_image USING OLD, NEW;
    END IF;

    IF TG_OP <> 'INSERT' THEN
        INSERT INTO causet_provoke.pending (root, image, count) VALUES (root_table, old_image, -1);
    END IF;
    IF TG_OP <> 'DELETE' THEN
        INSERT INTO causet_provoke.pending (root, image, count, place) VALUES (root_table, new_image, 1, NEW.ctid);
    END IF;
    RETURN NULL;
END $$;

-- The application's `lock_timeout` must not turn a hold into an error.
CREATE FUNCTION causet_provoke.take_step(root oid, verb text, timing text) RETURNS void LANGUAGE plpgsql SET lock_timeout = 0
AS $$
DECLARE
    drawn integer := setval('causet_provoke.tick', coalesce(pg_sequence_last_value('causet_provoke.tick'), 0) + 1);
    is_plain boolean := current_query() ~* '^[[:space:]]*(insert|update|delete)[[:space:]][^;]*;?[[:space:]]*$';
BEGIN
    PERFORM set_config('causet_provoke.last_tick', drawn::text, true);
    -- The application may have made all constraints immediate.
    SET CONSTRAINTS causet_provoke.gate_of_commit DEFERRED;
    INSERT INTO causet_provoke.steps VALUES (drawn, root, verb, timing, CASE WHEN is_plain THEN statement_timestamp() END);
    PERFORM pg_advisory_lock_shared(1667331443, drawn);
    PERFORM pg_advisory_unlock_shared(1667331443, drawn);
END $$;

-- A plain write that commits by itself needs no further step, since no read can come in between.
CREATE FUNCTION causet_provoke.gate_of_commit() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog, pg_temp
AS $$
BEGIN
    -- After RESET ALL, the last tick is empty, and the first write stands in for the last.
    IF current_setting('causet_provoke.last_tick') NOT IN (NEW.tick::text, '')
        OR NEW.plain_message_at = statement_timestamp()
        OR current_setting('transaction_read_only') = 'on'
    THEN
        RETURN NULL;
    END IF;

    IF current_query() ~* 'set[[:space:]]+constraints' THEN
        -- That fires this trigger early. A copy of the step fires it again at the commit.
        SET CONSTRAINTS causet_provoke.gate_of_commit DEFERRED;
        INSERT INTO causet_provoke.steps VALUES (NEW.tick, NEW.root, NEW.verb, NEW.timing, statement_timestamp());
    ELSE
        PERFORM causet_provoke.take_step(NEW.root, NEW.verb, 'COMMIT');
    END IF;
    RETURN NULL;
END $$;

-- It is on our own table, because one with deferred events can't be truncated or altered in the same transaction.
CREATE CONSTRAINT TRIGGER gate_of_commit AFTER INSERT ON causet_provoke.steps DEFERRABLE INITIALLY DEFERRED
FOR EACH ROW WHEN (NEW.timing = 'AFTER') EXECUTE FUNCTION causet_provoke.gate_of_commit();

-- TG_ARGV[0] is the root, and TG_ARGV[1] lists its heartbeats: each has the `key` of a row, and the `columns` that change.
CREATE FUNCTION causet_provoke.gate() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog, pg_temp
AS $$
BEGIN
    -- An upsert begins as an insert. Generated columns have no value before the write.
    IF TG_LEVEL = 'ROW' THEN
        PERFORM FROM jsonb_to_recordset(TG_ARGV[1]::jsonb) AS beat (key jsonb, columns text[]), LATERAL (
            SELECT beat.columns || ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = TG_RELID AND attgenerated <> '')
        ) AS ignored (columns)
        WHERE jsonb_populate_record(NEW, beat.key)::text = NEW::text
            AND (TG_OP = 'INSERT' OR to_jsonb(NEW) - ignored.columns = to_jsonb(OLD) - ignored.columns);
        IF FOUND THEN
            RETURN NEW;
        END IF;
    END IF;

    PERFORM causet_provoke.take_step(TG_ARGV[0]::oid, TG_OP, TG_WHEN);
    RETURN NEW;
END $$;

-- A statement fires the triggers of the table that it names, which may be the root or a partition. A heartbeat may use the same
-- statement as a request, so only a trigger for rows can tell them apart.
CREATE FUNCTION causet_provoke.install_gate(gated_root oid, heartbeats jsonb[]) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    gated record;
BEGIN
    FOR gated IN
        SELECT relation, moment, level, events
        FROM causet_provoke.tables, unnest(ARRAY['before', 'after']) AS moment, LATERAL (VALUES
            ('statement', 'INSERT OR UPDATE OR DELETE', heartbeats = '{}'),
            ('statement', 'DELETE', heartbeats <> '{}'),
            ('row', 'INSERT OR UPDATE', heartbeats <> '{}' AND has_rows)
        ) AS triggers (level, events, is_needed)
        WHERE root = gated_root AND is_needed
    LOOP
        EXECUTE format(
            'DROP TRIGGER IF EXISTS causet_provoke_%1$s_%2$s ON %4$s;'
            'CREATE TRIGGER causet_provoke_%1$s_%2$s %1$s %3$s ON %4$s FOR EACH %2$s '
            'EXECUTE FUNCTION causet_provoke.gate(%5$L, %6$L)',
            gated.moment, gated.level, gated.events, gated.relation::regclass, gated_root, to_jsonb(heartbeats)
        );
    END LOOP;
END $$;

-- The value before the next one. After a restart or `setval(…, false)`, only the sequence itself knows it.
CREATE FUNCTION causet_provoke.reached(sequence oid) RETURNS numeric LANGUAGE plpgsql AS $$
DECLARE
    increment bigint := (SELECT seqincrement FROM pg_sequence WHERE seqrelid = sequence);
    reached numeric;
BEGIN
    IF increment IS NULL THEN
        RETURN NULL;
    END IF;

    reached := pg_sequence_last_value(sequence);
    IF reached IS NULL THEN
        EXECUTE format('SELECT last_value::numeric - CASE WHEN is_called THEN 0 ELSE $1 END FROM %s', sequence::regclass)
        INTO reached USING increment;
    END IF;
    RETURN reached;
END $$;

-- A fixture may restart a sequence. It must then get past the rows that a restore brings back.
CREATE FUNCTION causet_provoke.note_sequences() RETURNS void LANGUAGE sql AS $$
    UPDATE causet_provoke.sequences SET furthest = causet_provoke.reached(sequence)
    WHERE direction * (causet_provoke.reached(sequence) - furthest) > 0
$$;

CREATE FUNCTION causet_provoke.catch_up_sequences() RETURNS bigint LANGUAGE sql AS $$
    SELECT count(setval(sequence, least(greatest(furthest, seqmin), seqmax)::bigint))
    FROM causet_provoke.sequences JOIN pg_sequence ON seqrelid = sequence
    WHERE direction * (furthest - causet_provoke.reached(sequence)) > 0
$$;

-- Fixtures that empty all tables of all schemas would leave no way back.
CREATE FUNCTION causet_provoke.protect_log() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    IF current_setting('causet_provoke.is_own', true) IS DISTINCT FROM 'on' THEN
        RAISE 'the schema causet_provoke has the undo log of `causet provoke`; leave it out of the fixtures';
    END IF;
    RETURN NULL;
END $$;

-- Refuses what can't be undone. Loaders of fixtures, such as that of Rails, disable all triggers; ours stay enabled.
CREATE FUNCTION causet_provoke.protect_schema() RETURNS event_trigger LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog, pg_temp
AS $$
DECLARE
    disabled record;
BEGIN
    -- Our own session gets this lock, and so does any other once the run has ended.
    IF pg_try_advisory_xact_lock_shared(1667331443, 0) THEN
        RETURN;
    END IF;

    FOR disabled IN
        SELECT tgrelid, tgname FROM pg_trigger WHERE tgfoid = 'causet_provoke.log'::regproc AND tgenabled <> 'A'
    LOOP
        EXECUTE format('ALTER TABLE %s ENABLE ALWAYS TRIGGER %I', disabled.tgrelid::regclass, disabled.tgname);
    END LOOP;

    IF EXISTS (SELECT FROM causet_provoke.changed_tables) OR EXISTS (
        SELECT relation, constraints FROM causet_provoke.current_tables
        EXCEPT SELECT relation, constraints FROM causet_provoke.tables
    ) THEN
        RAISE '`causet provoke` could not undo this %; run migrations before it', TG_TAG;
    END IF;
END $$;

INSERT INTO causet_provoke.tables
SELECT
    present.*,
    format('%s AND found.ctid = $2 LIMIT 1', find),
    format('%s%s LIMIT 1', find, same_key),
    format(
        'INSERT INTO %s (%s) OVERRIDING SYSTEM VALUE SELECT %2$s FROM unnest(ARRAY[$1::%s])',
        relation::regclass, stored, reltype::regtype
    )
FROM causet_provoke.current_tables AS present
JOIN pg_class ON oid = relation,
LATERAL (
    SELECT
        string_agg(quote_ident(attname), ', ') FILTER (WHERE attgenerated = '') AS stored,
        string_agg(format(' AND found.%1$I = ($1::%2$s).%1$I', attname, reltype::regtype), '') FILTER (WHERE EXISTS (
            SELECT FROM pg_constraint WHERE conrelid = attrelid AND contype = 'p' AND attnum = ANY (conkey)
        )) AS same_key
    FROM pg_attribute WHERE attrelid = relation AND attnum > 0 AND NOT attisdropped
) AS columns,
-- Rows are compared as text, because not every type has an equality.
format(
    'SELECT found.tableoid, found.ctid FROM %s %s AS found '
    'WHERE ROW(%3$s)::text = (SELECT ROW(%3$s)::text FROM unnest(ARRAY[$1::%4$s]))',
    CASE WHEN has_rows THEN 'ONLY' END, relation::regclass, stored, reltype::regtype
) AS find;

INSERT INTO causet_provoke.sequences
SELECT seqrelid, sign(seqincrement), causet_provoke.reached(seqrelid) FROM pg_sequence JOIN pg_class ON oid = seqrelid
WHERE NOT seqcycle AND relpersistence <> 't' AND pg_has_role(relowner, 'USAGE')
    AND relnamespace <> 'causet_provoke'::regnamespace;

DO $$
DECLARE
    logged record;
    own text;
BEGIN
    FOR logged IN
        SELECT relation::regclass, root, reltype FROM causet_provoke.tables JOIN pg_class ON oid = root WHERE has_rows
    LOOP
        EXECUTE format(
            'CREATE TRIGGER causet_provoke_log AFTER INSERT OR UPDATE OR DELETE ON %1$s '
            'FOR EACH ROW EXECUTE FUNCTION causet_provoke.log(%2$L, %3$L);'
            'CREATE TRIGGER causet_provoke_truncate BEFORE TRUNCATE ON %1$s EXECUTE FUNCTION causet_provoke.log(%2$L, %3$L);'
            'ALTER TABLE %1$s ENABLE ALWAYS TRIGGER causet_provoke_log, ENABLE ALWAYS TRIGGER causet_provoke_truncate',
            logged.relation, logged.root, logged.reltype
        );
    END LOOP;

    FOREACH own IN ARRAY ARRAY['tables', 'pending', 'kept', 'sequences', 'objects', 'large_objects', 'checksums'] LOOP
        EXECUTE format(
            'CREATE TRIGGER protect BEFORE DELETE OR TRUNCATE ON causet_provoke.%1$I '
            'EXECUTE FUNCTION causet_provoke.protect_log();'
            'ALTER TABLE causet_provoke.%1$I ENABLE ALWAYS TRIGGER protect',
            own
        );
    END LOOP;

    -- Other roles learn of such changes afterwards, from `changed_tables`.
    IF current_setting('is_superuser') = 'on' THEN
        CREATE EVENT TRIGGER causet_provoke ON ddl_command_end EXECUTE FUNCTION causet_provoke.protect_schema();
        ALTER EVENT TRIGGER causet_provoke ENABLE ALWAYS;
    END IF;
END $$;
