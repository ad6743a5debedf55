-- The columns of each table that is no partition, in the order of its rows as text.
SELECT
    tables.relation,
    tables.name,
    attname,
    typcategory,
    EXISTS (SELECT FROM pg_constraint WHERE conrelid = attrelid AND contype = 'p' AND attnum = ANY (conkey)),
    attidentity <> '' OR EXISTS (
        SELECT FROM pg_attrdef WHERE adrelid = attrelid AND adnum = attnum AND pg_get_expr(adbin, adrelid) LIKE 'nextval(%'
    ),
    target.relation,
    target.name
FROM causet_provoke.tables
JOIN pg_attribute AS own ON attrelid = tables.relation AND attnum > 0 AND NOT attisdropped
JOIN pg_type ON pg_type.oid = atttypid
LEFT JOIN LATERAL (
    SELECT confrelid AS relation, referenced.attname AS name
    FROM pg_constraint
    JOIN pg_attribute AS referenced
        ON referenced.attrelid = confrelid AND referenced.attnum = confkey[array_position(conkey, own.attnum)]
    WHERE conrelid = own.attrelid AND contype = 'f' AND conparentid = 0
    LIMIT 1
) AS target ON true
WHERE tables.relation = tables.root
ORDER BY tables.name, tables.relation, attnum
