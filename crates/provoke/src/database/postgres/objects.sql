-- The objects of the application's schema, and the way back to their first definitions.

-- Without the parts of other objects, such as the index of a constraint. 16384 is the first oid that is not the server's own.
CREATE FUNCTION causet_provoke.current_objects() RETURNS TABLE (id oid, name text, removal text, definition text)
LANGUAGE sql SET search_path = pg_catalog, pg_temp
AS $$
    SELECT
        object.id,
        type || ' ' || identity,
        coalesce(removal, format('DROP %s %s', type, identity)),
        definition
    FROM (
        SELECT tableoid, oid, NULL, CASE relkind
            WHEN 'i' THEN pg_get_indexdef(oid)
            WHEN 'v' THEN format(
                'CREATE OR REPLACE VIEW %s %s AS %s',
                oid::regclass, 'WITH (' || array_to_string(reloptions, ', ') || ')', pg_get_viewdef(oid)
            )
        END FROM pg_class
        UNION ALL SELECT tableoid, oid, NULL, CASE WHEN prokind <> 'a' THEN pg_get_functiondef(oid) END FROM pg_proc
        UNION ALL SELECT tableoid, oid, NULL, pg_get_triggerdef(oid) FROM pg_trigger WHERE tgname !~ '^causet_provoke_'
        UNION ALL SELECT
            tableoid, oid,
            format('ALTER TABLE %s DROP CONSTRAINT %I', conrelid::regclass, conname),
            format('ALTER TABLE %s ADD CONSTRAINT %I %s', conrelid::regclass, conname, pg_get_constraintdef(oid))
        FROM pg_constraint WHERE conrelid <> 0
        UNION ALL SELECT tableoid, oid, NULL, NULL FROM pg_type
        UNION ALL SELECT tableoid, oid, NULL, format(
            'CREATE POLICY %I ON %s AS %s FOR %s TO %s %s %s',
            polname, polrelid::regclass, CASE WHEN polpermissive THEN 'PERMISSIVE' ELSE 'RESTRICTIVE' END,
            CASE polcmd WHEN 'r' THEN 'SELECT' WHEN 'a' THEN 'INSERT' WHEN 'w' THEN 'UPDATE' WHEN 'd' THEN 'DELETE' ELSE 'ALL' END,
            CASE WHEN polroles = '{0}' THEN 'PUBLIC' ELSE array_to_string(polroles::regrole[], ', ') END,
            'USING (' || pg_get_expr(polqual, polrelid) || ')', 'WITH CHECK (' || pg_get_expr(polwithcheck, polrelid) || ')'
        ) FROM pg_policy
        UNION ALL SELECT tableoid, oid, NULL, NULL FROM pg_rewrite
        UNION ALL SELECT tableoid, oid, NULL, NULL FROM pg_namespace
        UNION ALL SELECT tableoid, oid, NULL, NULL FROM pg_extension
    ) AS object (catalog, id, removal, definition), pg_identify_object(catalog, object.id, 0)
    WHERE object.id >= 16384
        AND (type = 'extension' OR identity !~ '(^| on )(causet_provoke|pg_\w+)(\.|$)')
        AND NOT EXISTS (
            SELECT FROM pg_depend WHERE classid = catalog AND objid = object.id AND objsubid = 0 AND deptype IN ('i', 'e')
        )

    -- A switch that is not in its usual position counts as an object, with the id 0.
    UNION ALL SELECT
        0, format('%s of %s', switch.name, relation::regclass),
        format('ALTER TABLE ONLY %s %s', relation::regclass, usual), format('ALTER TABLE ONLY %s %s', relation::regclass, present)
    FROM causet_provoke.current_tables JOIN pg_class ON pg_class.oid = relation, LATERAL (
        SELECT 'row-level security', 'DISABLE ROW LEVEL SECURITY', 'ENABLE ROW LEVEL SECURITY' WHERE relrowsecurity
        UNION ALL SELECT 'forced row-level security', 'NO FORCE ROW LEVEL SECURITY', 'FORCE ROW LEVEL SECURITY' WHERE relforcerowsecurity
        UNION ALL SELECT
            format('mode of the %s %I', kind, part), format('ENABLE %s %I', kind, part),
            format('%s %s %I', CASE mode WHEN 'D' THEN 'DISABLE' WHEN 'A' THEN 'ENABLE ALWAYS' ELSE 'ENABLE REPLICA' END, kind, part)
        FROM (
            SELECT 'trigger', tgname, tgenabled FROM pg_trigger WHERE tgrelid = relation AND tgname !~ '^causet_provoke_'
            UNION ALL SELECT 'rule', rulename, ev_enabled FROM pg_rewrite WHERE ev_class = relation
        ) AS parts (kind, part, mode)
        WHERE mode <> 'O'
    ) AS switch (name, usual, present)
$$;

CREATE TABLE causet_provoke.objects AS SELECT * FROM causet_provoke.current_objects();

-- `repair` is NULL if there is none. What was only renamed is not dropped.
CREATE VIEW causet_provoke.changed_objects AS
SELECT name, CASE
    WHEN present.id IS NULL OR first.definition LIKE 'CREATE OR REPLACE %' THEN first.definition
    WHEN first.id IS NOT NULL THEN present.removal || ';' || first.definition
    WHEN present.id = 0 OR present.id NOT IN (SELECT id FROM causet_provoke.objects) THEN present.removal
END AS repair
FROM causet_provoke.objects AS first FULL JOIN causet_provoke.current_objects() AS present USING (name)
WHERE first.id IS NULL OR present.id IS NULL OR first.definition <> present.definition;

-- Objects depend on each other, and CASCADE could take the application's columns with it. So repairs are repeated while they help.
CREATE FUNCTION causet_provoke.restore_objects() RETURNS void LANGUAGE plpgsql SET check_function_bodies = off AS $$
DECLARE
    repairs text[] := ARRAY(SELECT repair FROM causet_provoke.changed_objects WHERE repair IS NOT NULL);
    failed text[];
    statement text;
BEGIN
    LOOP
        failed := '{}';
        FOREACH statement IN ARRAY repairs LOOP
            BEGIN
                EXECUTE statement;
            EXCEPTION
                WHEN lock_not_available OR deadlock_detected THEN RAISE;
                WHEN OTHERS THEN failed := failed || statement;
            END;
        END LOOP;

        EXIT WHEN failed = repairs;
        repairs := failed;
    END LOOP;
END $$;
