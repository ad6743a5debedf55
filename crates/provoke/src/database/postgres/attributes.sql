-- A digest of the grants, owners, comments and defaults, which are not restored. It has names, since restored objects get new oids.
SELECT sha256(convert_to(string_agg(identity || ' ' || value, ',' ORDER BY identity, value), 'UTF8'))
FROM (
    SELECT tableoid, oid, 0, concat(relowner, relacl) FROM pg_class WHERE oid >= 16384
    UNION ALL SELECT tableoid, oid, 0, concat(proowner, proacl) FROM pg_proc WHERE oid >= 16384
    UNION ALL SELECT tableoid, oid, 0, concat(nspowner, nspacl) FROM pg_namespace
    UNION ALL SELECT 'pg_class'::regclass, attrelid, attnum, attacl::text FROM pg_attribute WHERE attacl IS NOT NULL AND NOT attisdropped
    UNION ALL SELECT 'pg_class'::regclass, adrelid, adnum, pg_get_expr(adbin, adrelid) FROM pg_attrdef
    UNION ALL SELECT classoid, objoid, objsubid, description FROM pg_description WHERE objoid >= 16384
) AS attribute (catalog, id, part, value), pg_identify_object(catalog, id, part)
WHERE identity !~ '^(causet_provoke|pg_\w+)(\.|$)'
