-- Gives a row trigger's function the names of a sharded table in place of those of its range.

-- A row trigger fires on a range, so TG_TABLE_NAME and its relatives name that. This returns the source of its function with variables that hide
-- them and name the table; NULL if they cannot be hidden. PL/pgSQL allows a second DECLARE, and the lines keep their numbers.
CREATE OR REPLACE FUNCTION omnisql.with_table_variables(routine name, source text) RETURNS text
LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  declarations CONSTANT text := format(
    'DECLARE /* added by OmniSQL */ tg_relid pg_catalog.oid := %1$s pg_catalog.pg_partition_root(tg_relid)::pg_catalog.oid ELSE tg_relid END; '
    'tg_table_name pg_catalog.name := %1$s %2$s[2] ELSE tg_table_name END; tg_relname pg_catalog.name := tg_table_name; '
    'tg_table_schema pg_catalog.name := %1$s %2$s[1] ELSE tg_table_schema END; ',
    'CASE WHEN tg_table_schema OPERATOR(pg_catalog.=) ''omnisql_ranges'' THEN',
    '(pg_catalog.pg_identify_object_as_address(''pg_catalog.pg_class''::pg_catalog.regclass, tg_relid, 0)).object_names');
  variable CONSTANT text := '\mtg_(relid|relname|table_name|table_schema)\M';
  head text;
BEGIN
  IF source !~* variable OR strpos(source, declarations) > 0 THEN
    RETURN source;
  END IF;
  -- It declares such a variable itself, or qualifies one by the function's name.
  IF source ~* ('(\mdeclare|;)\s*' || variable || '\s+\w') OR strpos(lower(regexp_replace(source, '[\s"]', '', 'g')), lower(routine) || '.tg_') > 0 THEN
    RETURN NULL;
  END IF;
  -- Comments, options and a label can precede the outermost block.
  head := regexp_substr(source, '^(\s|--[^\n]*\n|/\*((?!/\*|\*/).)*\*/|#\s*\w+\s+\w+\M|<<[^>]*>>)*(?=(declare|begin)\M)', 1, 1, 'i');
  RETURN head || declarations || substr(source, length(head) + 1);
END $$;
