-- Large objects have no triggers, so the log does not cover them. This is a copy for the last restore.

-- `obstacles.sql` has made sure that our role owns those of the first state. Of the others, it sees no content.
CREATE VIEW causet_provoke.current_large_objects AS
SELECT
    oid AS id, lomowner AS owner, lomacl AS grants, obj_description(oid, 'pg_largeobject') AS comment,
    CASE WHEN pg_has_role(lomowner, 'USAGE') THEN lo_get(oid) END AS content
FROM pg_largeobject_metadata;

CREATE TABLE causet_provoke.large_objects AS TABLE causet_provoke.current_large_objects;

-- Restores those of these names, or all for NULL, and names the ones that it had to leave.
CREATE FUNCTION causet_provoke.restore_large_objects(names text[], may_remove boolean) RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE
    changed record;
    granted record;
BEGIN
    FOR changed IN
        SELECT id, 'large object ' || id AS name, first.owner, first.grants, first.comment, present.owner IS NOT NULL AS is_present
        FROM causet_provoke.large_objects AS first FULL JOIN causet_provoke.current_large_objects AS present USING (id)
        WHERE (first.owner, first.grants::text, first.comment, first.content)
            IS DISTINCT FROM (present.owner, present.grants::text, present.comment, present.content)
        ORDER BY id
    LOOP
        CONTINUE WHEN changed.name <> ALL (names);
        IF changed.owner IS NULL AND NOT may_remove THEN
            RETURN NEXT changed.name;
            CONTINUE;
        END IF;

        BEGIN
            PERFORM lo_unlink(changed.id) WHERE changed.is_present;
            CONTINUE WHEN changed.owner IS NULL;

            PERFORM lo_from_bytea(id, content) FROM causet_provoke.large_objects WHERE id = changed.id;
            EXECUTE format(
                'ALTER LARGE OBJECT %1$s OWNER TO %2$s; COMMENT ON LARGE OBJECT %1$s IS %3$L',
                changed.id, changed.owner::regrole, changed.comment
            );
            FOR granted IN SELECT * FROM aclexplode(changed.grants) LOOP
                EXECUTE format(
                    'GRANT %s ON LARGE OBJECT %s TO %s %s',
                    granted.privilege_type, changed.id,
                    CASE granted.grantee WHEN 0 THEN 'PUBLIC' ELSE granted.grantee::regrole::text END,
                    CASE WHEN granted.is_grantable THEN 'WITH GRANT OPTION' END
                );
            END LOOP;
        EXCEPTION
            WHEN lock_not_available OR deadlock_detected THEN RAISE;
            WHEN OTHERS THEN RETURN NEXT changed.name;
        END;
    END LOOP;
END $$;
