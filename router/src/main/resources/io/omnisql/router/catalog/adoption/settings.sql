-- The settings of roles, and the settings and privileges of the database, which a dump of the schema lacks. For InitialHistory.
-- Columns: the role that runs the statement, and the statement.
WITH own AS (SELECT * FROM pg_database WHERE datname = current_database())
SELECT pg_get_userbyid(role), statement FROM (
    -- These two settings are lists of quoted names, which a string constant would quote again.
    SELECT 0, CASE setrole WHEN 0 THEN datdba ELSE setrole END, CASE WHEN option_name IN ('search_path', 'temp_tablespaces')
        THEN format('DO %L', format('BEGIN PERFORM set_config(%L, %L, true); %s FROM CURRENT; END', option_name, option_value, head))
        ELSE format('%s = %L', head, option_value) END
    FROM own, pg_db_role_setting, pg_options_to_table(setconfig), format('ALTER %s SET %I', CASE
        WHEN setdatabase = 0 THEN 'ROLE ' || CASE setrole WHEN 0 THEN 'ALL' ELSE setrole::regrole::text END
        WHEN setrole = 0 THEN format('DATABASE %I', datname)
        ELSE format('ROLE %s IN DATABASE %I', setrole::regrole, datname) END, option_name) AS head
    WHERE setdatabase IN (0, own.oid) AND setrole NOT IN (SELECT oid FROM pg_roles WHERE rolsuper)
    UNION ALL
    SELECT 1, datdba, format('REVOKE ALL ON DATABASE %I FROM PUBLIC', datname) FROM own WHERE datacl IS NOT NULL
    UNION ALL
    SELECT 1 + ordinality, grantor, format('GRANT %s ON DATABASE %I TO %s %s', privilege_type, datname,
        CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END, CASE WHEN is_grantable THEN 'WITH GRANT OPTION' END)
    FROM own, aclexplode(datacl) WITH ORDINALITY WHERE grantee NOT IN (SELECT oid FROM pg_roles WHERE rolsuper)
) AS statements (rank, role, statement) ORDER BY rank, role
