-- Notes the DDL that a DO block runs in group 1, for CodeBlock.
-- The notes are settings, so an EXCEPTION clause rolls them back together with the DDL.
--
-- omnisql_shard.block_settings  the settings that the history will have, as JSON; empty outside such a block
-- omnisql_shard.definitions     the statements so far, as JSON
-- omnisql_shard.depth           how many DDL statements are running. CREATE EXTENSION runs further ones
-- omnisql_shard.callers         the part of PG_CONTEXT from the outermost of them on
-- omnisql_shard.noted_owners    how many owners the noted statements have changed. The router refuses a block that has changed more
-- omnisql_shard.noted_removals  the same for the dependencies on roles that they have removed, for RoleWatch

CREATE OR REPLACE FUNCTION omnisql.note_definition(callers text, client_path text) RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  hint CONSTANT text := 'Send it as a statement of its own.';
  statement CONSTANT text := substring(callers FROM '^\nSQL statement "(.*)"\nPL/pgSQL function inline_code_block line \d+ at [^\n]*$');
  noted CONSTANT text := current_setting('omnisql_shard.definitions')::jsonb || to_jsonb(statement);
BEGIN
  IF statement IS NULL OR statement ~ '\n(PL/pgSQL|SQL) function ' THEN
    PERFORM omnisql.unsupported('DDL in a function would reach only one group', hint);
  ELSIF octet_length(noted) > 1 << 20 THEN
    PERFORM omnisql.unsupported('a DO block can run at most 1 MiB of DDL', hint);
  END IF;
  PERFORM omnisql.unsupported(format('a DO block cannot change %s before its DDL', key), hint)
  FROM jsonb_each_text(current_setting('omnisql_shard.block_settings')::jsonb)
  WHERE value <> CASE key WHEN 'search_path' THEN client_path ELSE current_setting(key) END;
  PERFORM set_config('omnisql_shard.definitions', noted, true);
END $$;

-- The guards treat each DDL statement as one in all groups, and the rest of the block as any statement in one group.
CREATE OR REPLACE FUNCTION omnisql.follow_block(event text, stack text, client_path text) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  is_start CONSTANT boolean := event = 'ddl_command_start';
  depth CONSTANT int := current_setting('omnisql_shard.depth')::int + CASE WHEN is_start THEN 1 ELSE -1 END;
  owners CONSTANT bigint := pg_stat_get_xact_tuples_updated('pg_shdepend'::regclass);
  noted_owners CONSTANT bigint := current_setting('omnisql_shard.noted_owners');
  removals CONSTANT bigint := pg_stat_get_xact_tuples_deleted('pg_shdepend'::regclass);
  noted_removals CONSTANT bigint := coalesce(nullif(current_setting('omnisql_shard.noted_removals', true), ''), '0');
BEGIN
  PERFORM set_config('omnisql_shard.depth', depth::text, true);
  IF is_start AND depth = 1 THEN
    PERFORM set_config('omnisql_shard.noted_owners', (noted_owners - owners)::text, true);
    PERFORM set_config('omnisql_shard.noted_removals', (noted_removals - removals)::text, true);
    PERFORM omnisql.note_definition(set_config('omnisql_shard.callers', substring(stack FROM '\n.*'), true), client_path);
    PERFORM set_config('omnisql_shard.mode', 'schema', true), set_config('omnisql_shard.guards_code', 'on', true);
  ELSIF depth = 0 THEN
    PERFORM set_config('omnisql_shard.noted_owners', (noted_owners + owners)::text, true);
    PERFORM set_config('omnisql_shard.noted_removals', (noted_removals + removals)::text, true);
    PERFORM set_config('omnisql_shard.mode', 'routed', true), set_config('omnisql_shard.guards_code', '', true),
            set_config('omnisql_shard.callers', '', true);
    PERFORM omnisql.unsupported('a DO block cannot disable all triggers of a sharded or reference table', 'Disable them by name.')
    FROM pg_trigger WHERE tgenabled IN ('D', 'R') AND tgfoid = ANY ('{omnisql.refuse_write,omnisql.check_permit}'::regproc[]);
  END IF;
END $$;

-- It has no search path of its own, because it must see the client's.
CREATE OR REPLACE FUNCTION omnisql.watch_block() RETURNS event_trigger LANGUAGE plpgsql AS $$
DECLARE
  stack pg_catalog.text;
BEGIN
  IF pg_catalog.current_setting('omnisql_shard.block_settings', true) OPERATOR(pg_catalog.<>) '' THEN
    GET DIAGNOSTICS stack = PG_CONTEXT;
    PERFORM omnisql.follow_block(tg_event, stack, pg_catalog.current_setting('search_path'));
  END IF;
END $$;

-- By their names, these fire before omnisql_start and after omnisql_end.
DROP EVENT TRIGGER IF EXISTS omnisql_before_start;
CREATE EVENT TRIGGER omnisql_before_start ON ddl_command_start EXECUTE FUNCTION omnisql.watch_block();
DROP EVENT TRIGGER IF EXISTS omnisql_past_end;
CREATE EVENT TRIGGER omnisql_past_end ON ddl_command_end EXECUTE FUNCTION omnisql.watch_block();
