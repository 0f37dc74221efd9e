-- The built-in functions that a statement across groups cannot call, because the router's PostgreSQL would answer for itself.
-- A function is among them unless it is known to give the same result on every server. So are those of a new release of PostgreSQL.

CREATE TABLE omnisql.server_function AS
SELECT oid AS id, proname AS name FROM pg_proc
WHERE pronamespace = 'pg_catalog'::regnamespace AND oid < 16384 AND prokind = 'f' AND provolatile <> 'i'
  AND oid NOT IN (SELECT oprcode FROM pg_operator UNION SELECT castfunc FROM pg_cast)
  AND prorettype <> 'cstring'::regtype AND 'cstring'::regtype <> ALL (proargtypes)
  AND proname !~ ALL (ARRAY(SELECT '^(' || names || ')$' FROM unnest(ARRAY[
    -- Times
    'now|(transaction|statement|clock)_timestamp|timeofday|age|date_(add|subtract|part|trunc)|extract|overlaps|timezone|(make_)?timestamptz',
    'generate_series|in_range|(date|timestamp|timestamptz)_cmp_.*|pg_sleep(_for|_until)?',
    -- Texts and encodings
    'concat(_ws)?|format|quote_(literal|nullable)|length|convert(_from|_to)?|array_to_string|to_(char|date|number|timestamp)|.*send',
    'getdatabaseencoding|pg_(client_encoding|char_to_encoding|encoding_to_char|input_is_valid|input_error_info)',
    -- JSON, XML and text search
    '(array_|row_)?to_jsonb?|jsonb?_(build|populate|to|path)_.*|xml_is_well_formed|(query|cursor)_to_xml',
    '(plain|phrase|websearch_)?to_tsquery|to_tsvector|ts_(headline|debug|parse|rewrite|stat|token_type)|get_current_ts_config',
    -- Random values
    'random(_normal)?|array_(sample|shuffle)|gen_random_uuid|uuidv[47]',
    -- The schema, the roles and the settings, of which the router has a copy
    'enum_(first|last|range)|pg_(typeof|basetype|collation_for|trigger_depth)|format_type|to_reg.*|version',
    'current_(user|schemas?|setting)|session_user|getpgusername|pg_has_role|set_config',
    -- The router's own statements in a client's session
    'pg_cursor|pg_get_function_sqlbody']) AS names));
CREATE INDEX ON omnisql.server_function (name);
GRANT SELECT ON omnisql.server_function TO PUBLIC;

-- Whether a client's code has changed something here.
CREATE FUNCTION omnisql.has_written() RETURNS boolean SECURITY DEFINER RETURN pg_catalog.pg_current_xact_id_if_assigned() IS NOT NULL;
