-- The tables of the application. `root` is the partitioned table that a partition belongs to, and else the table itself.
-- A table whose `shape` has changed can't take the rows that were logged before.
SELECT
    class.oid AS relation,
    coalesce(pg_partition_root(class.oid), class.oid)::oid AS root,
    class.relkind = 'r' AS has_rows,
    CASE WHEN namespace.nspname = 'public' THEN '' ELSE namespace.nspname || '.' END || class.relname AS name,
    format('%I.%I %s', namespace.nspname, class.relname, columns.shape) AS shape,
    ARRAY(SELECT oid FROM pg_constraint WHERE conrelid = class.oid ORDER BY oid)
        || ARRAY(SELECT indexrelid FROM pg_index WHERE indrelid = class.oid ORDER BY indexrelid) AS constraints
FROM pg_class AS class
JOIN pg_namespace AS namespace ON namespace.oid = class.relnamespace
JOIN LATERAL (
    SELECT string_agg(format('%I %s %s %s', attname, atttypid, atttypmod, attnotnull), ',' ORDER BY attnum) AS shape
    FROM pg_attribute WHERE attrelid = class.oid AND attnum > 0 AND NOT attisdropped
) AS columns ON columns.shape IS NOT NULL
WHERE class.relkind IN ('r', 'p')
    AND namespace.nspname NOT IN ('information_schema', 'causet_provoke') AND namespace.nspname !~ '^pg_'
    AND NOT EXISTS (
        SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = class.oid AND deptype = 'e'
    )
