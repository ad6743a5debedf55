-- The way back. This file is loaded again before the last restore, so it also serves the log of an earlier release.

-- A log of 0.1.4 has none.
CREATE TABLE IF NOT EXISTS causet_provoke.checksums (root oid PRIMARY KEY, row_count bigint, checksum numeric);

-- What the last restore had to leave. Only that is tried again, since the user may have gone on working with the rest.
CREATE TABLE IF NOT EXISTS causet_provoke.remainder (roots oid[], objects text[]);

-- The log has rows as text. This takes their binary form, so that it shows what the text has lost.
CREATE OR REPLACE FUNCTION causet_provoke.measure(measured oid, OUT row_count bigint, OUT checksum numeric) LANGUAGE plpgsql
SET TimeZone = 'UTC' SET IntervalStyle = postgres SET extra_float_digits = 3 SET bytea_output = hex SET row_security = off
AS $$
DECLARE
    query text := 'SELECT count(*), coalesce(sum((''x'' || encode(sha256(%s), ''hex''))::bit(64)::bigint), 0) FROM %s %s AS summed';
    scope text := (SELECT 'ONLY' FROM pg_class WHERE oid = measured AND relkind = 'r');
BEGIN
    EXECUTE format(query, 'record_send(summed.*)', scope, measured::regclass) INTO row_count, checksum;
EXCEPTION WHEN undefined_function THEN
    -- A few types have no binary form.
    EXECUTE format(query, 'jsonb_send(to_jsonb(summed.*))', scope, measured::regclass) INTO row_count, checksum;
END $$;

-- A row as `causet_provoke.log()` writes it.
CREATE OR REPLACE FUNCTION causet_provoke.image(anyelement) RETURNS text LANGUAGE sql
SET search_path = pg_catalog, pg_temp SET DateStyle = 'ISO, MDY' SET IntervalStyle = postgres SET TimeZone = 'UTC'
SET extra_float_digits = 3 SET bytea_output = hex SET lc_monetary = 'C'
AS 'SELECT $1::text';

-- Undoes the pending entries of a table. All deletes come first, so that no unique constraint is in the way. As a replica, the
-- session fires neither foreign keys nor the application's triggers; ours log the undoing, which cancels the entries.
CREATE OR REPLACE FUNCTION causet_provoke.undo_rows(undone oid, may_lack_rows boolean) RETURNS void LANGUAGE plpgsql
SET IntervalStyle = postgres SET lc_monetary = 'C' SET xmloption = content
AS $$
DECLARE
    change record;
    leaf oid;
    spot tid;
    affected bigint;
BEGIN
    FOR change IN
        SELECT name, image, net.count, net.place, find_at_place, find_anywhere, insert_row
        FROM (
            SELECT image, sum(count) AS count, (array_agg(place ORDER BY ctid DESC))[1] AS place
            FROM causet_provoke.pending WHERE root = undone GROUP BY image
        ) AS net
        JOIN causet_provoke.tables ON relation = undone, generate_series(1, abs(net.count))
        ORDER BY net.count DESC
    LOOP
        IF change.count < 0 THEN
            EXECUTE change.insert_row USING change.image;
            CONTINUE;
        END IF;

        BEGIN
            EXECUTE change.find_at_place INTO leaf, spot USING change.image, change.place;
            IF leaf IS NULL THEN
                EXECUTE change.find_anywhere INTO leaf, spot USING change.image;
            END IF;
        EXCEPTION
            WHEN lock_not_available OR deadlock_detected THEN RAISE;
            WHEN OTHERS THEN
                -- Those statements parse the image, and a domain may reject it in our session. This one can use no index.
                EXECUTE format(
                    'SELECT tableoid, ctid FROM %s %s AS found WHERE causet_provoke.image(found.*) = $1 LIMIT 1',
                    (SELECT 'ONLY' FROM pg_class WHERE oid = undone AND relkind = 'r'), undone::regclass
                ) INTO leaf, spot USING change.image;
        END;

        affected := 0;
        IF leaf IS NOT NULL THEN
            EXECUTE format('DELETE FROM ONLY %s WHERE ctid = $1', leaf::regclass) USING spot;
            GET DIAGNOSTICS affected = ROW_COUNT;
        END IF;
        IF affected = 0 AND NOT may_lack_rows THEN
            RAISE serialization_failure
            USING MESSAGE = format('a row of %s has changed during the restore, or past the undo log', change.name);
        END IF;
    END LOOP;
END $$;

-- Suspends the constraints of domains as far as our role may, and returns the statements that put them back.
CREATE OR REPLACE FUNCTION causet_provoke.suspend_domains() RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    is_superuser boolean := current_setting('is_superuser') = 'on';
    rule record;
    put_back text := 'SELECT';
BEGIN
    FOR rule IN
        SELECT pg_constraint.oid, conname, contypid::regtype AS domain, pg_get_constraintdef(pg_constraint.oid) AS definition,
            obj_description(pg_constraint.oid, 'pg_constraint') AS comment
        FROM pg_constraint JOIN pg_type ON pg_type.oid = contypid
        WHERE contypid >= 16384 AND contype = 'c'
            AND (is_superuser OR NOT convalidated AND pg_has_role(typowner, 'USAGE') AND has_schema_privilege(typnamespace, 'USAGE'))
    LOOP
        IF is_superuser THEN
            -- A domain ignores all other types of constraints.
            UPDATE pg_constraint SET contype = 't' WHERE oid = rule.oid;
            put_back := put_back || format('; UPDATE pg_constraint SET contype = ''c'' WHERE oid = %s', rule.oid);
        ELSE
            -- It comes back as NOT VALID, which it was.
            EXECUTE format('ALTER DOMAIN %s DROP CONSTRAINT %I', rule.domain, rule.conname);
            put_back := put_back || format(
                '; ALTER DOMAIN %1$s ADD CONSTRAINT %2$I %3$s; COMMENT ON CONSTRAINT %2$I ON DOMAIN %1$s IS %4$L',
                rule.domain, rule.conname, rule.definition, rule.comment
            );
        END IF;
    END LOOP;

    -- An outer join can put NULL into a column whose domain is NOT NULL.
    FOR rule IN SELECT oid FROM pg_type WHERE oid >= 16384 AND typnotnull AND is_superuser LOOP
        UPDATE pg_type SET typnotnull = false WHERE oid = rule.oid;
        put_back := put_back || format('; UPDATE pg_type SET typnotnull = true WHERE oid = %s', rule.oid);
    END LOOP;
    RETURN put_back;
END $$;

-- An owner may have revoked its own DELETE, as on an append-only table, and may grant it again. Returns the statements that revoke
-- it. INSERT is not borrowed, since revoking it would also revoke the grants on columns.
CREATE OR REPLACE FUNCTION causet_provoke.borrow_delete() RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    locked record;
    put_back text := 'SELECT';
BEGIN
    FOR locked IN
        SELECT relation::regclass, relowner::regrole FROM causet_provoke.tables JOIN pg_class ON oid = relation
        WHERE pg_has_role(relowner, 'USAGE') AND NOT has_table_privilege(oid, 'DELETE')
    LOOP
        EXECUTE format('GRANT DELETE ON %s TO %s', locked.relation, locked.relowner);
        put_back := put_back || format('; REVOKE DELETE ON %s FROM %s', locked.relation, locked.relowner);
    END LOOP;
    RETURN put_back;
END $$;

-- Some rules bind a replica too. A check or a domain may reject an old row, or raise any error, if it is NOT VALID or reads the clock
-- or a session setting. A published table without a key rejects deletes. These rules are suspended and put back in one transaction,
-- so no other session sees that. `guard.sql` protects the rows for which this is not enough.
CREATE OR REPLACE FUNCTION causet_provoke.undo_table(undone oid, may_lack_rows boolean) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    leaf record;
    put_back text;
BEGIN
    PERFORM causet_provoke.undo_rows(undone, may_lack_rows);
EXCEPTION WHEN lock_not_available OR transaction_rollback OR unique_violation OR exclusion_violation THEN
    -- The application has written in between.
    RAISE;
WHEN OTHERS OR assert_failure THEN
    put_back := causet_provoke.suspend_domains();
    FOR leaf IN
        SELECT relation, relchecks, relreplident FROM causet_provoke.tables JOIN pg_class ON oid = relation
        WHERE root = undone AND has_rows
    LOOP
        EXECUTE format('LOCK TABLE ONLY %s', leaf.relation::regclass);

        IF leaf.relreplident IN ('d', 'n') AND pg_get_replica_identity_index(leaf.relation) IS NULL THEN
            EXECUTE format('ALTER TABLE %s REPLICA IDENTITY FULL', leaf.relation::regclass);
            put_back := put_back || format(
                '; ALTER TABLE %s REPLICA IDENTITY %s',
                leaf.relation::regclass, CASE leaf.relreplident WHEN 'd' THEN 'DEFAULT' ELSE 'NOTHING' END
            );
        END IF;

        -- No statement suspends a check, and one that was dropped could only come back as NOT VALID.
        IF leaf.relchecks > 0 AND current_setting('is_superuser') = 'on' THEN
            UPDATE pg_class SET relchecks = 0 WHERE oid = leaf.relation;
            put_back := put_back || format('; UPDATE pg_class SET relchecks = %s WHERE oid = %s', leaf.relchecks, leaf.relation);
        END IF;
    END LOOP;

    PERFORM causet_provoke.undo_rows(undone, may_lack_rows);
    EXECUTE put_back;
END $$;

CREATE OR REPLACE FUNCTION causet_provoke.undo() RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    put_back text := causet_provoke.borrow_delete();
BEGIN
    PERFORM causet_provoke.undo_table(root, false) FROM (SELECT DISTINCT root FROM causet_provoke.pending) AS changed;
    EXECUTE put_back;

    DELETE FROM causet_provoke.pending
    WHERE ctid = ANY (ARRAY(
        SELECT unnest(array_agg(ctid)) FROM causet_provoke.pending GROUP BY root, image HAVING sum(count) = 0
    ));
    DELETE FROM causet_provoke.steps;
END $$;

-- The last restore of a table. It returns why the table is not as it was at first, or NULL.
CREATE OR REPLACE FUNCTION causet_provoke.restore_table(restored oid) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    first causet_provoke.checksums;
    present record;
    unwatched regclass;
    refusing text;
BEGIN
    SELECT * INTO first FROM causet_provoke.checksums WHERE root = restored;

    -- The log may have gaps then, which only a checksum can tell.
    FOR unwatched IN
        SELECT tgrelid FROM pg_trigger JOIN causet_provoke.tables ON relation = tgrelid
        WHERE root = restored AND tgname IN ('causet_provoke_log', 'causet_provoke_truncate') AND tgenabled <> 'A'
    LOOP
        IF first.root IS NULL THEN
            RETURN 'its triggers were disabled';
        END IF;
        EXECUTE format(
            'ALTER TABLE %s ENABLE ALWAYS TRIGGER causet_provoke_log, ENABLE ALWAYS TRIGGER causet_provoke_truncate', unwatched
        );
    END LOOP;

    -- A row that is gone needs no delete. A crash of the server, for one, empties the unlogged tables.
    PERFORM causet_provoke.undo_table(restored, true);
    IF first.root IS NULL THEN
        RETURN NULL;
    END IF;

    SELECT * INTO present FROM causet_provoke.measure(restored);
    RETURN CASE
        WHEN present.row_count <> first.row_count THEN format('their number is %s, and was %s', present.row_count, first.row_count)
        WHEN present.checksum <> first.checksum THEN 'their checksum differs'
    END;
EXCEPTION
    WHEN lock_not_available OR deadlock_detected THEN RAISE;
    WHEN OTHERS THEN
        -- The server's message could quote the values.
        GET STACKED DIAGNOSTICS refusing = CONSTRAINT_NAME;
        RETURN format('%s refuses them with the error %s', coalesce(nullif(refusing, ''), 'the table'), SQLSTATE);
END $$;

-- The last restore. It names what it had to leave, and can be repeated.
CREATE OR REPLACE FUNCTION causet_provoke.restore_first_state() RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE
    logged record;
    reason text;
    differences text[] := '{}';
    earlier causet_provoke.remainder;
    left_roots oid[] := '{}';
    left_objects text[];
    restores_objects boolean;
    put_back text := causet_provoke.borrow_delete();
    lost oid[] := ARRAY(
        SELECT first.root FROM causet_provoke.tables AS first LEFT JOIN causet_provoke.current_tables AS present USING (relation)
        WHERE first.shape IS DISTINCT FROM present.shape
            OR first.has_rows AND NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = relation AND tgname = 'causet_provoke_log')
    );
BEGIN
    -- No write may come between this restore, its checksums, and the end of the log.
    FOR logged IN SELECT relation FROM causet_provoke.tables WHERE root <> ALL (lost) LOOP
        EXECUTE format('LOCK TABLE ONLY %s', logged.relation::regclass);
    END LOOP;
    WITH moved AS (DELETE FROM causet_provoke.kept RETURNING *)
    INSERT INTO causet_provoke.pending (root, image, count, place) SELECT root, image, count, place FROM moved;

    -- After half a migration, nothing is dropped: a new table may have the only copy of a lost one. Nor is it if the schema has
    -- changed since an earlier attempt.
    SELECT * INTO earlier FROM causet_provoke.remainder;
    restores_objects := lost = '{}' AND NOT EXISTS (SELECT FROM causet_provoke.changed_objects WHERE name <> ALL (earlier.objects));

    -- A new constraint may refuse the old rows, and an old one the new rows.
    PERFORM causet_provoke.restore_objects() WHERE restores_objects;
    FOR logged IN
        SELECT root, name FROM causet_provoke.tables
        WHERE relation = root AND (earlier.roots IS NULL OR root = ANY (earlier.roots)) ORDER BY name
    LOOP
        IF logged.root = ANY (lost) THEN
            left_roots := left_roots || logged.root;
            differences := differences || format('the rows of %s', logged.name);
            CONTINUE;
        END IF;

        reason := causet_provoke.restore_table(logged.root);
        IF reason IS NOT NULL THEN
            left_roots := left_roots || logged.root;
            differences := differences || format('the rows of %s (%s)', logged.name, reason);
        END IF;
    END LOOP;
    EXECUTE put_back;
    PERFORM causet_provoke.catch_up_sequences();
    PERFORM causet_provoke.restore_objects() WHERE restores_objects;

    left_objects := ARRAY(
        SELECT name FROM causet_provoke.changed_objects
        WHERE restores_objects OR earlier.objects IS NULL OR name = ANY (earlier.objects) ORDER BY name
    );
    -- The log of a release before 0.1.9 has no copy of them. Rows that are left may refer to a new one.
    IF to_regclass('causet_provoke.large_objects') IS NOT NULL THEN
        left_objects := left_objects || ARRAY(SELECT causet_provoke.restore_large_objects(earlier.objects, left_roots = '{}'));
    END IF;
    TRUNCATE causet_provoke.remainder;
    INSERT INTO causet_provoke.remainder VALUES (left_roots, left_objects);

    differences := differences || ARRAY(SELECT 'the ' || unnest(left_objects));
    PERFORM set_config('causet_provoke.is_restored', (differences = '{}')::text, true);
    RETURN QUERY SELECT unnest(differences);
END $$;
