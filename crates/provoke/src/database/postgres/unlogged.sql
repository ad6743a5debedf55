-- The data that the log does not cover, each with a query for a digest of its content, and whether another server has it.
SELECT
    format(
        CASE relkind WHEN 'm' THEN 'the materialized view %s' WHEN 'f' THEN 'the foreign table %s' ELSE 'the table %s of an extension' END,
        oid::regclass
    ),
    CASE WHEN relispopulated THEN
        format('SELECT concat(count(*), '' '', sum(hashtextextended((summed.*)::text COLLATE "C", 0))) FROM %s AS summed', oid::regclass)
    ELSE 'SELECT ''not populated''' END,
    relkind = 'f'
FROM pg_class
WHERE relkind = 'm'
    -- What the application can't write may change by itself, as a log file does.
    OR CASE WHEN oid IN (
        SELECT ftrelid FROM pg_foreign_table
        JOIN pg_foreign_server AS server ON server.oid = ftserver
        JOIN pg_foreign_data_wrapper AS wrapper ON wrapper.oid = srvfdw
        WHERE fdwhandler <> 0
    ) THEN pg_relation_is_updatable(oid, true) <> 0 END
    OR relkind = 'r' AND oid IN (SELECT objid FROM pg_depend WHERE classid = 'pg_class'::regclass AND deptype = 'e')
UNION ALL SELECT
    'large objects',
    'SELECT concat(count(*), '' '', sum(hashtextextended(
        concat(oid, '' '', CASE WHEN pg_has_role(lomowner, ''USAGE'') THEN sha256(lo_get(oid)) END), 0
    ))) FROM pg_largeobject_metadata',
    false
