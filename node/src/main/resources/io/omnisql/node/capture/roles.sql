-- Changes of roles that a function or DO block makes. Event triggers do not see them, and the node sees only the client's own statements. So
-- the node looks for changed rows of the catalogs and adds statements with the same effect. These also work where the change is already done.

-- The roles before the present transaction, to find those that it dropped or renamed. Each node updates its own copy every few seconds.
CREATE UNLOGGED TABLE IF NOT EXISTS omnisql.known_roles (
    id oid PRIMARY KEY,
    name name NOT NULL,
    granted oid[] NOT NULL -- The roles of which it is a member.
);
REVOKE ALL ON omnisql.known_roles FROM PUBLIC;

CREATE OR REPLACE VIEW omnisql.present_roles AS
SELECT a.oid AS id, a.rolname AS name, ARRAY(
    SELECT m.roleid FROM pg_catalog.pg_auth_members m WHERE m.member = a.oid GROUP BY m.roleid ORDER BY m.roleid) AS granted
FROM pg_catalog.pg_authid a;
REVOKE ALL ON omnisql.present_roles FROM PUBLIC;

CREATE OR REPLACE FUNCTION omnisql.refresh_known_roles() RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
    DELETE FROM omnisql.known_roles k WHERE NOT EXISTS (SELECT FROM omnisql.present_roles p WHERE p.id = k.id);
    INSERT INTO omnisql.known_roles AS k SELECT p.* FROM omnisql.present_roles p
    WHERE NOT EXISTS (SELECT FROM omnisql.known_roles o WHERE o = p)
    ON CONFLICT (id) DO UPDATE SET name = excluded.name, granted = excluded.granted;
$$;
SELECT omnisql.refresh_known_roles();

-- The attributes of a role that the client may set, as options of CREATE ROLE.
CREATE OR REPLACE FUNCTION omnisql.role_options(role pg_catalog.pg_authid, client name) RETURNS text
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
    SELECT concat_ws(' ',
        CASE WHEN c.rolcreaterole AND c.oid <> role.oid THEN concat_ws(' ',
            CASE WHEN role.rolcanlogin THEN 'LOGIN' ELSE 'NOLOGIN' END,
            CASE WHEN role.rolinherit THEN 'INHERIT' ELSE 'NOINHERIT' END,
            CASE WHEN role.rolcreaterole THEN 'CREATEROLE' ELSE 'NOCREATEROLE' END,
            CASE WHEN c.rolcreatedb THEN CASE WHEN role.rolcreatedb THEN 'CREATEDB' ELSE 'NOCREATEDB' END END,
            CASE WHEN c.rolbypassrls THEN CASE WHEN role.rolbypassrls THEN 'BYPASSRLS' ELSE 'NOBYPASSRLS' END END,
            'CONNECTION LIMIT ' || role.rolconnlimit,
            'VALID UNTIL ' || quote_literal(role.rolvaliduntil)) END,
        'PASSWORD ' || coalesce(quote_literal(role.rolpassword), 'NULL'))
    FROM pg_authid c WHERE c.rolname = client
$$;

-- The statements that repeat what this transaction has done to roles, with the roles that they name. They must run in the order of "place". What
-- is missing may also have been dropped by another node shortly before, so it counts only if this session has deleted something.
CREATE OR REPLACE FUNCTION omnisql.role_definitions(client name) RETURNS TABLE (place int, sql text, names text[])
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
    SELECT 1, 'DO ' || quote_literal(format('BEGIN IF pg_catalog.to_regrole(%L) IS NOT NULL AND pg_catalog.to_regrole(%L) IS NULL THEN'
               ' ALTER ROLE %I RENAME TO %I; END IF; END', quote_ident(k.name), quote_ident(a.rolname), k.name, a.rolname)),
           ARRAY[k.name, a.rolname]::text[]
    FROM omnisql.known_roles k JOIN pg_authid a ON a.oid = k.id WHERE k.name <> a.rolname AND omnisql.is_own(a.xmin)
    UNION ALL
    SELECT 2, 'DO ' || quote_literal(format('BEGIN IF pg_catalog.to_regrole(%L) IS NULL THEN CREATE ROLE %I; END IF; ALTER ROLE %2$I WITH %s; END',
               quote_ident(a.rolname), a.rolname, omnisql.role_options(a, client))), ARRAY[a.rolname]::text[]
    FROM pg_authid a WHERE omnisql.is_own(a.xmin)
    UNION ALL
    SELECT 3, format('GRANT %I TO %I WITH ADMIN %s, INHERIT %s, SET %s', r.rolname, g.rolname,
               m.admin_option::text, m.inherit_option::text, m.set_option::text),
           ARRAY[r.rolname, g.rolname]::text[]
    FROM pg_auth_members m JOIN pg_authid r ON r.oid = m.roleid JOIN pg_authid g ON g.oid = m.member
    WHERE omnisql.is_own(m.xmin) AND m.grantor <> 10 -- CREATE ROLE makes its user a member in the name of the first superuser.
    UNION ALL
    SELECT 4, format('ALTER ROLE %I %s SET %I TO %s', a.rolname, 'IN DATABASE ' || quote_ident(d.datname), split_part(c.setting, '=', 1),
               CASE WHEN c.setting ~ '^(search_path|temp_tablespaces|DateStyle)=' THEN substr(c.setting, strpos(c.setting, '=') + 1)
                    ELSE quote_literal(substr(c.setting, strpos(c.setting, '=') + 1)) END), ARRAY[a.rolname]::text[]
    FROM pg_db_role_setting s JOIN pg_authid a ON a.oid = s.setrole LEFT JOIN pg_database d ON d.oid = s.setdatabase, unnest(s.setconfig) c (setting)
    WHERE omnisql.is_own(s.xmin)
    UNION ALL
    SELECT 5, format('REVOKE %I FROM %I', r.rolname, k.name), ARRAY[r.rolname, k.name]::text[]
    FROM omnisql.known_roles k JOIN omnisql.present_roles p ON p.id = k.id, unnest(k.granted) g (id) JOIN pg_authid r ON r.oid = g.id
    WHERE g.id <> ALL (p.granted) AND pg_stat_get_xact_tuples_deleted('pg_auth_members'::regclass) > 0
    UNION ALL
    SELECT 6, format('DROP ROLE IF EXISTS %I', k.name), ARRAY[k.name]::text[]
    FROM omnisql.known_roles k WHERE to_regrole(quote_ident(k.name)) IS NULL AND NOT EXISTS (SELECT FROM pg_authid a WHERE a.oid = k.id)
      AND pg_stat_get_xact_tuples_deleted('pg_authid'::regclass) > 0
$$;

-- Announces them, except for changes by statements of the client itself, which name the same roles and were announced before.
CREATE OR REPLACE FUNCTION omnisql.capture_roles() RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    client name := CASE current_setting('role') WHEN 'none' THEN session_user ELSE current_setting('role') END;
BEGIN
    -- The counters are cheap but may count earlier transactions.
    IF current_setting('transaction_read_only') = 'off' AND (
        SELECT sum(pg_stat_get_xact_tuples_inserted(c) + pg_stat_get_xact_tuples_updated(c) + pg_stat_get_xact_tuples_deleted(c))
        FROM unnest('{pg_authid,pg_auth_members,pg_db_role_setting}'::regclass[]) c) > 0 THEN
        INSERT INTO omnisql.definitions (sql, role, setting_names, setting_values, is_derived)
        SELECT r.sql, client, '{}', '{}', true FROM omnisql.role_definitions(client) r
        WHERE NOT EXISTS (
            SELECT FROM omnisql.definitions d
            WHERE d.transaction = pg_current_xact_id() AND (d.sql = r.sql OR NOT d.is_derived
                AND omnisql.without_comments(d.sql) ~* CASE WHEN cardinality(r.names) = 1 THEN '^(create|alter|drop)\s+(role|user|group)\M'
                                                            ELSE '^((create|alter|drop)\s+(role|user|group)|grant|revoke)\M' END
                AND NOT EXISTS (SELECT FROM unnest(r.names) n WHERE strpos(lower(d.sql), lower(n)) = 0
                                AND NOT (n = client AND d.sql ~* '\m(current_user|current_role|session_user)\M'))))
        ORDER BY r.place;
        IF FOUND THEN
            PERFORM omnisql.lock_definitions('ALTER ROLE', '');
        END IF;
        -- For the next transaction. Another one may delete the same rows.
        DELETE FROM omnisql.known_roles WHERE id = ANY (ARRAY(SELECT k.id FROM omnisql.known_roles k
            WHERE NOT EXISTS (SELECT FROM pg_authid a WHERE a.oid = k.id) FOR UPDATE SKIP LOCKED));
        INSERT INTO omnisql.known_roles SELECT p.* FROM omnisql.present_roles p
        WHERE EXISTS (SELECT FROM pg_authid a WHERE a.oid = p.id AND omnisql.is_own(a.xmin))
           OR EXISTS (SELECT FROM pg_auth_members m WHERE m.member = p.id AND omnisql.is_own(m.xmin))
        ON CONFLICT (id) DO UPDATE SET name = excluded.name, granted = excluded.granted;
    END IF;
END $$;
REVOKE ALL ON FUNCTION omnisql.refresh_known_roles(), omnisql.role_options(pg_catalog.pg_authid, name), omnisql.role_definitions(name),
    omnisql.capture_roles() FROM PUBLIC;
