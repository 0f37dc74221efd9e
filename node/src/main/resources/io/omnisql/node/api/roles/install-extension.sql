-- Creates, updates or moves an extension. The arguments are the settings wanted.name, wanted.version and wanted.schema; '' is the default.
--
-- The extension's script runs as superuser, and its search path has the extension's schema and those of the extensions that it requires.
-- An object of a client there could take the place of one that the script uses. Scripts of trusted extensions are safe against that.
-- Any other extension is installed in a new, private schema and then moved. Schemas that remain in the path must have no such object.
DO $$
DECLARE
    extension text := current_setting('wanted.name');
    version text := nullif(current_setting('wanted.version'), '');
    installed pg_extension := (SELECT e FROM pg_extension e WHERE extname = extension);
    control record;
    target text;
    staging text;
    exposed oid[];
    writers xid[];
    intruder text;
BEGIN
    PERFORM set_config(name, boot_val, true) FROM pg_settings WHERE source = 'database';
    SELECT bool_and(trusted AND superuser) AS trusted, bool_and(relocatable) AS relocatable, min(schema::text) AS schema,
           array_agg(required) AS requires
      INTO control
      FROM pg_available_extension_versions LEFT JOIN unnest(requires) AS required ON true
     WHERE name = extension;
    IF control.trusted IS NULL THEN
        RAISE feature_not_supported USING MESSAGE = format('extension "%s" is not available', extension),
            DETAIL = 'Its files must be installed on every node. See docs/databases.md#extensions in the manual of OmniSQL.';
    END IF;
    target := coalesce(nullif(current_setting('wanted.schema'), ''),
                       (SELECT nspname::text FROM pg_namespace WHERE oid = installed.extnamespace), control.schema, 'public');

    IF installed.oid IS NOT NULL AND coalesce(version, installed.extversion) = installed.extversion THEN
        EXECUTE format('ALTER EXTENSION %I SET SCHEMA %I', extension, target);
        RETURN;
    END IF;

    IF NOT control.trusted AND control.relocatable THEN
        staging := 'omnisql_' || replace(gen_random_uuid()::text, '-', '');
        EXECUTE format('CREATE SCHEMA %I', staging);
    END IF;

    IF NOT control.trusted AND (staging IS NULL OR array_remove(control.requires, NULL) <> '{}') THEN
        -- No schema gets a new object or another name from now on. Transactions that may have done that already must end.
        LOCK TABLE pg_depend, pg_namespace IN SHARE ROW EXCLUSIVE MODE;
        writers := ARRAY(SELECT backend_xid FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid());
        writers := writers || ARRAY(SELECT transaction FROM pg_prepared_xacts WHERE database = current_database());
        FOR attempt IN 1..300 LOOP
            EXIT WHEN NOT EXISTS (SELECT FROM pg_locks WHERE transactionid = ANY (writers));
            IF attempt = 300 THEN
                RAISE lock_not_available USING MESSAGE = format('extension "%s" waits for transactions that write', extension);
            END IF;
            PERFORM pg_sleep(0.01);
        END LOOP;

        exposed := ARRAY(SELECT oid FROM pg_namespace WHERE staging IS NULL AND nspname = target
                         UNION SELECT extnamespace FROM pg_extension WHERE extname = ANY (control.requires));
        -- A table is harmless if it can hide nothing, and the script expects no tables of an earlier version.
        SELECT pg_describe_object(d.classid, d.objid, 0) INTO intruder
          FROM pg_depend d
          JOIN pg_shdepend s ON (s.classid, s.objid, s.deptype) = (d.classid, d.objid, 'o')
          JOIN pg_database b ON b.oid = s.dbid AND b.datname = current_database()
          JOIN pg_authid r ON r.oid = s.refobjid AND NOT r.rolsuper
         WHERE d.refclassid = 'pg_namespace'::regclass AND d.refobjid = ANY (exposed)
           AND d.classid NOT IN ('pg_extension'::regclass, 'pg_default_acl'::regclass)
           AND (d.classid <> 'pg_class'::regclass OR installed.oid IS NOT NULL OR cardinality(exposed) > 1)
         LIMIT 1;
        IF FOUND THEN
            RAISE insufficient_privilege USING
                MESSAGE = format('the script of extension "%s" runs as superuser and could use %s, which belongs to an ordinary role',
                                 extension, intruder),
                DETAIL = 'Give the extension, and those that it requires, a schema without such objects.';
        END IF;
    END IF;

    IF installed.oid IS NULL THEN
        -- PostgreSQL creates the schema that an extension names, but only if the statement does not name it too.
        EXECUTE format('CREATE EXTENSION %I', extension)
                || coalesce(' SCHEMA ' || quote_ident(nullif(coalesce(staging, target), control.schema)), '')
                || coalesce(' VERSION ' || quote_literal(version), '');
    ELSIF NOT control.trusted AND NOT (SELECT rolsuper FROM pg_authid WHERE oid = installed.extowner) THEN
        RAISE insufficient_privilege USING MESSAGE = format('extension "%s" belongs to an ordinary role, which must update it', extension);
    ELSE
        IF coalesce(staging, target) <> (SELECT nspname::text FROM pg_namespace WHERE oid = installed.extnamespace) THEN
            EXECUTE format('ALTER EXTENSION %I SET SCHEMA %I', extension, coalesce(staging, target));
        END IF;
        EXECUTE format('ALTER EXTENSION %I UPDATE TO %L', extension, version);
    END IF;

    IF staging IS NOT NULL THEN
        EXECUTE format('ALTER EXTENSION %I SET SCHEMA %I', extension, target);
        EXECUTE format('DROP SCHEMA %I', staging);
    END IF;
END $$
