-- What would keep a restore from working. It follows a common table expression `tables`.
SELECT format('the role %I may not create a schema in this database', current_user)
WHERE NOT has_database_privilege(current_database(), 'CREATE')
UNION ALL
SELECT format('the role %I does not own %s', current_user, string_agg(name, ', ' ORDER BY name))
FROM tables JOIN pg_class ON oid = relation
WHERE NOT pg_has_role(relowner, 'USAGE')
HAVING count(*) > 0
UNION ALL
SELECT format('the role %I does not own all large objects, such as %s', current_user, min(oid))
FROM pg_largeobject_metadata
WHERE NOT pg_has_role(lomowner, 'USAGE')
HAVING count(*) > 0
UNION ALL
SELECT format('row-level security hides rows of %s from the role %I', string_agg(name, ', ' ORDER BY name), current_user)
FROM tables JOIN pg_class ON oid = relation
WHERE pg_has_role(relowner, 'USAGE') AND row_security_active(relation)
HAVING count(*) > 0
UNION ALL
SELECT format('the trigger %I on %s is enabled ALWAYS or as REPLICA, so it would fire during a restore', tgname, name)
FROM tables JOIN pg_trigger ON tgrelid = relation
WHERE tgenabled IN ('A', 'R')
UNION ALL
SELECT format('the event trigger %I is enabled ALWAYS or as REPLICA, so it would fire during a restore', evtname)
FROM pg_event_trigger
WHERE evtenabled IN ('A', 'R')
UNION ALL
SELECT format('the rule %I on %s is enabled ALWAYS or as REPLICA, so it would apply during a restore', rulename, name)
FROM tables JOIN pg_rewrite ON ev_class = relation
WHERE ev_enabled IN ('A', 'R')
