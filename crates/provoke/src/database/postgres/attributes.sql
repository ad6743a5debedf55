-- The grants, owners, comments and defaults, which are not restored. They go by names, since restored objects get new oids.
SELECT format('the grants, owner, comment or default of the %s %s', type, identity), string_agg(value, ',' ORDER BY value)
FROM (
    SELECT tableoid, oid, 0, concat(relowner, relacl) FROM pg_class WHERE oid >= 16384
    UNION ALL SELECT tableoid, oid, 0, concat(proowner, proacl) FROM pg_proc WHERE oid >= 16384
    UNION ALL SELECT tableoid, oid, 0, concat(nspowner, nspacl) FROM pg_namespace
    UNION ALL SELECT 'pg_class'::regclass, attrelid, attnum, attacl::text FROM pg_attribute WHERE attacl IS NOT NULL AND NOT attisdropped
    UNION ALL SELECT 'pg_class'::regclass, adrelid, adnum, pg_get_expr(adbin, adrelid) FROM pg_attrdef
    UNION ALL SELECT classoid, objoid, objsubid, description FROM pg_description WHERE objoid >= 16384
        AND classoid <> 'pg_largeobject'::regclass
) AS attribute (catalog, id, part, value), pg_identify_object(catalog, id, part)
WHERE identity !~ '^(causet_provoke|pg_\w+)(\.|$)'
GROUP BY type, identity
