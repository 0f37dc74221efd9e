-- The commands of a router, in the database that keeps each client's settings. PostgreSQL evaluates the arguments, and a notice gives
-- them to the router.

CREATE PROCEDURE omnisql.command(name text, arguments text[]) LANGUAGE plpgsql SET client_min_messages = notice AS $$
BEGIN
  RAISE NOTICE USING MESSAGE = pg_catalog.to_json(arguments), SCHEMA = 'omnisql_command', TABLE = name;
END $$;

CREATE PROCEDURE omnisql.shard_table(table_name text, key text, bounds anycompatiblearray DEFAULT NULL::text[], together_with text DEFAULT NULL)
LANGUAGE plpgsql AS $$ BEGIN CALL omnisql.command('shard_table', ARRAY[table_name, key, bounds::text, together_with]); END $$;

CREATE PROCEDURE omnisql.share_table(table_name text)
LANGUAGE plpgsql AS $$ BEGIN CALL omnisql.command('share_table', ARRAY[table_name]); END $$;

CREATE PROCEDURE omnisql.unshare_table(table_name text)
LANGUAGE plpgsql AS $$ BEGIN CALL omnisql.command('unshare_table', ARRAY[table_name]); END $$;

CREATE PROCEDURE omnisql.split_range(table_name text, key anycompatible)
LANGUAGE plpgsql AS $$ BEGIN CALL omnisql.command('split_range', ARRAY[table_name, key::text]); END $$;

CREATE PROCEDURE omnisql.move_range(table_name text, key anycompatible, to_group int)
LANGUAGE plpgsql AS $$ BEGIN CALL omnisql.command('move_range', ARRAY[table_name, key::text, to_group::text]); END $$;

CREATE PROCEDURE omnisql.rebalance()
LANGUAGE plpgsql AS $$ BEGIN CALL omnisql.command('rebalance', '{}'); END $$;

CREATE PROCEDURE omnisql.remove_group(group_number int)
LANGUAGE plpgsql AS $$ BEGIN CALL omnisql.command('remove_group', ARRAY[group_number::text]); END $$;

CREATE PROCEDURE omnisql.create_restore_point(name text)
LANGUAGE plpgsql AS $$ BEGIN CALL omnisql.command('create_restore_point', ARRAY[name]); END $$;

-- A router calls this in place of a client's set_config with a computed name.
CREATE FUNCTION omnisql.set_config(name text, value text, is_local boolean) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
  value := pg_catalog.set_config(name, value, is_local);
  RAISE INFO USING MESSAGE = pg_catalog.lower(name COLLATE pg_catalog."C"), SCHEMA = 'omnisql_setting';
  RETURN value;
END $$;

-- A client's set_config runs here too. What its arguments would change here would not reach the groups.
SELECT omnisql.seal(ARRAY(SELECT oid FROM pg_proc WHERE pronamespace = 'pg_catalog'::regnamespace
  AND proname ~ '^((next|set|curr|last)val|lo_.*|loread|lowrite|pg_(try_)?advisory_.*|pg_notify|pg_current_xact_id|txid_current)$'));
