-- Gives the extension wanted.name to the role wanted.owner. extension_control_path must lead to a version of it whose script is empty.
--
-- The members leave the extension, the role creates it again, and they join that one. So they and all that uses them stay as they are.
-- If the catalogs then differ in more than the owner, the transaction fails.
DO $$
DECLARE
    old pg_extension := (SELECT e FROM pg_extension e WHERE extname = current_setting('wanted.name'));
    comment text := obj_description(old.oid, 'pg_extension');
    description CONSTANT text := $query$
        SELECT array_agg(fact ORDER BY fact) FROM pg_extension e, LATERAL (
            SELECT (to_jsonb(e) - 'oid' - 'extowner')::text
            UNION ALL SELECT (classid, objid, objsubid, deptype)::text FROM pg_depend WHERE (refclassid, refobjid) = (e.tableoid, e.oid)
            UNION ALL SELECT (refclassid, refobjid, deptype)::text FROM pg_depend WHERE (classid, objid) = (e.tableoid, e.oid)
            UNION ALL SELECT (provider, label)::text FROM pg_seclabel WHERE (classoid, objoid) = (e.tableoid, e.oid)
            UNION ALL SELECT p::text FROM pg_init_privs p WHERE privtype = 'e') AS facts (fact)
         WHERE extname = $1 $query$;
    -- A type or table takes its array and row types along, so those come last.
    members pg_depend[] := ARRAY(
        SELECT d FROM pg_depend d WHERE (refclassid, refobjid, deptype) = ('pg_extension'::regclass, old.oid, 'e')
         ORDER BY EXISTS (SELECT FROM pg_depend i WHERE (i.classid, i.objid, i.deptype) = (d.classid, d.objid, 'i')),
                  EXISTS (SELECT FROM pg_type t WHERE (t.tableoid, t.oid) = (d.classid, d.objid) AND typelem <> 0));
    member pg_depend;
    action text;
    before text[];
    after text[];
BEGIN
    EXECUTE description INTO before USING old.extname;
    FOREACH action IN ARRAY ARRAY['DROP', 'ADD'] LOOP
        IF action = 'ADD' THEN
            EXECUTE format('DROP EXTENSION %I', old.extname);
            EXECUTE format('SET LOCAL ROLE %I', current_setting('wanted.owner'));
            EXECUTE format('CREATE EXTENSION %I SCHEMA %s VERSION %L', old.extname, old.extnamespace::regnamespace, old.extversion);
            SET LOCAL ROLE NONE;
            EXECUTE format('COMMENT ON EXTENSION %I IS %L', old.extname, comment);
        END IF;
        FOREACH member IN ARRAY members LOOP
            CONTINUE WHEN (action = 'ADD') = EXISTS (SELECT FROM pg_depend WHERE (classid, objid, deptype) = (member.classid, member.objid, 'e'));
            EXECUTE (SELECT format('ALTER EXTENSION %I %s %s %s', old.extname, action, replace(type, 'composite ', ''), identity)
                       FROM pg_identify_object(member.classid, member.objid, 0));
        END LOOP;
    END LOOP;
    EXECUTE description INTO after USING old.extname;
    IF after IS DISTINCT FROM before THEN
        RAISE 'it has configuration tables, changed privileges, a security label, or objects that are declared to depend on it';
    END IF;
END $$
