package io.omnisql.router;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import java.util.stream.Stream;

/**
 * A seeded schema with functions, exception handlers, triggers, views and privileges, and statements that use it. Each statement has only one
 * right answer: what runs for the rows of a scan does not depend on their order, and all rows of a write can fail in only one way.
 */
final class RandomCode {
    static final String ROLES = """
            CREATE ROLE random_clerk; CREATE ROLE random_guest; GRANT random_clerk, random_guest TO CURRENT_USER""";

    /** Keys from 100 to 199 are in group 2. */
    static final String SHARDING = """
            CALL omnisql.shard_table('account', 'k', '{100,200}');
            CALL omnisql.shard_table('entry', 'k', together_with => 'account');
            CALL omnisql.shard_table('log', 'k', together_with => 'account');
            CALL omnisql.share_table('rate')""";

    /** Queries of all rows, each in one group. An entry has its rank among those of its key in place of its id. */
    static final List<String> CONTENTS = Stream.concat(
                    Stream.of("SELECT 'plain', * FROM plain"),
                    Stream.of("k < 100", "k BETWEEN 100 AND 199", "k >= 200").map("""
            SELECT 'account', k, n::text FROM account WHERE %1$s UNION ALL SELECT 'log', k, what FROM log WHERE %1$s
            UNION ALL SELECT 'entry', k, n || ' is no. ' || rank() OVER (PARTITION BY k ORDER BY id) FROM entry WHERE %1$s
            UNION ALL SELECT 'rate', k, n::text FROM rate"""::formatted))
            .toList();

    private static final String TABLES = """
            CREATE TABLE account (k int PRIMARY KEY, n int NOT NULL CHECK (n < 90));
            CREATE TABLE entry (k int, n int NOT NULL CHECK (n < 90), id serial);
            CREATE TABLE log (k int, what text);
            CREATE TABLE rate (LIKE account INCLUDING ALL);
            CREATE TABLE plain (LIKE account INCLUDING ALL);
            INSERT INTO account SELECT k, k % 70 FROM generate_series(0, 290, 20) k;
            INSERT INTO entry TABLE account; INSERT INTO rate TABLE account; INSERT INTO plain TABLE account;
            CREATE VIEW low AS SELECT * FROM account WHERE n < 80 WITH CHECK OPTION;
            COMMENT ON TABLE account IS 'money';
            GRANT ALL ON log, entry_id_seq TO PUBLIC; GRANT CREATE ON SCHEMA compared TO PUBLIC""";

    private static final int OF_EACH_KIND = 5;

    private final Random random;
    private final List<String> readers = new ArrayList<>();
    private final List<String> actions = new ArrayList<>();
    private final List<String> views = new ArrayList<>();

    RandomCode(Random random) {
        this.random = random;
    }

    /** The DDL and the first rows. It must be called once, before the other methods. */
    String schema() {
        var all = new StringJoiner(";\n").add(TABLES);
        for (String table : List.of("account", "entry", "rate", "plain", "low")) {
            all.add(grants(table));
        }
        for (int i = 0; i < OF_EACH_KIND; i++) {
            all.add(reader("read" + i)).add(view("view" + i));
        }
        for (int i = 0; i < OF_EACH_KIND; i++) {
            all.add(action("act" + i));
        }
        for (int i = random.nextInt(3); i > 0; i--) {
            all.add(trigger("fire" + i));
        }
        if (chance(5)) {
            all.add(
                    "ALTER TABLE %1$s ENABLE ROW LEVEL SECURITY; CREATE POLICY even ON %1$s USING (k %% 40 = 0) WITH CHECK (true)"
                            .formatted(any("account", "entry", "plain")));
        }
        return all.toString();
    }

    private String grants(String relation) {
        return "GRANT %s ON %s TO random_clerk; GRANT %s ON %2$s TO random_guest"
                .formatted(any("ALL", "ALL", "SELECT"), relation, any("ALL", "SELECT", "SELECT (k)", "REFERENCES"));
    }

    /** A function of a key that writes nothing, and fails for all keys or for none. */
    private String reader(String name) {
        String value = any(
                context(),
                "(SELECT sum(n) FROM %s WHERE %s)".formatted(relation(), condition("$1")),
                readers.isEmpty() ? "$1" : "concat(" + any(readers) + "($1), " + context() + ")");
        String body = any(
                "LANGUAGE sql AS $$SELECT (" + value + ")::text$$",
                "LANGUAGE plpgsql AS $$BEGIN RETURN " + value + "; " + handler("RETURN SQLSTATE;") + " END$$",
                "LANGUAGE plpgsql AS $$DECLARE r text; BEGIN EXECUTE $e$SELECT " + value
                        + "$e$ INTO r USING $1; RETURN r; " + handler("RETURN SQLSTATE;") + " END$$");
        readers.add(name);
        return function(name, "(int) RETURNS text " + any("STABLE ", "VOLATILE "), body);
    }

    /** A function of two keys with any effects. */
    private String action(String name) {
        String body =
                "LANGUAGE plpgsql AS $$DECLARE r text := ''; x text; BEGIN %s RETURN r; END$$".formatted(steps(2));
        actions.add(name);
        return function(name, "(int, int) RETURNS text ", body);
    }

    private String function(String name, String signature, String body) {
        return "CREATE FUNCTION " + name + signature + any("", "", "SECURITY DEFINER ")
                + any("", "", "", "SET TimeZone = 'Asia/Tokyo' ", "SET search_path = compared ") + body
                + (chance(4) ? "; ALTER FUNCTION " + name + " OWNER TO random_clerk" : "");
    }

    private String steps(int depth) {
        var steps = new StringJoiner(" ");
        for (int i = random.nextInt(3); i >= 0; i--) {
            steps.add(step(depth));
        }
        return steps.toString();
    }

    private String step(int depth) {
        String key = any("$1", "$1", "$2");
        return switch (random.nextInt(depth == 0 ? 9 : 13)) {
            case 0, 1, 2 -> write(key, "$2") + "; GET DIAGNOSTICS x = ROW_COUNT; r := concat(r, ' ', x);";
            case 3 -> "EXECUTE $e$" + write(key, "$2") + "$e$ USING $1, $2;";
            case 4 -> "r := concat(r, ' ', " + any(context(), any(readers) + "(" + key + ")") + ");";
            case 5 ->
                "SELECT sum(n) INTO x FROM %s WHERE %s; r := concat(r, ' ', x);".formatted(relation(), condition(key));
            case 6 -> actions.isEmpty() ? "NULL;" : "r := concat(r, " + any(actions) + "($2, $1));";
            case 7 -> any("ASSERT $1 <= $2;", "PERFORM 1 / ($1 % 30);", "IF $1 > 200 THEN RAISE 'high'; END IF;");
            case 8 ->
                any(
                        "RAISE NOTICE 'at %', r;",
                        "PERFORM set_config('app.tag', $1::text, " + chance(2) + ");",
                        "SET LOCAL " + any("ROLE random_clerk;", "TimeZone = 'America/Lima';"),
                        "CREATE TEMP TABLE IF NOT EXISTS memo (k int); INSERT INTO memo VALUES ($1); r := concat(r, (SELECT sum(k) FROM memo));");
            case 9 ->
                "FOR x IN SELECT k FROM account WHERE k >= %s ORDER BY k LIMIT 2 LOOP %s END LOOP;"
                        .formatted(key, step(0));
            default ->
                "BEGIN " + steps(depth - 1) + " " + handler("r := concat(r, ' ', SQLSTATE); " + any("", step(0)))
                        + " END;";
        };
    }

    private String handler(String steps) {
        String condition = any(
                "OTHERS",
                "OTHERS",
                "unique_violation",
                "check_violation",
                "integrity_constraint_violation",
                "insufficient_privilege",
                "assert_failure",
                "plpgsql_error",
                "division_by_zero",
                "feature_not_supported",
                "SQLSTATE '42000'");
        return chance(4) ? "" : "EXCEPTION WHEN " + condition + " THEN " + steps;
    }

    /** A trigger that logs what it sees. It fails only for rows that cannot fail otherwise. */
    private String trigger(String name) {
        String event = any("INSERT", "UPDATE", "DELETE", "INSERT OR UPDATE OR DELETE");
        String table = any("account", "entry");
        String key = "coalesce(NEW.k, OLD.k)" + any("", "", "", "", " + 100");
        String step = any(
                "INSERT INTO log VALUES (%s, concat_ws(' ', TG_OP, TG_TABLE_NAME, NEW.n, %s));"
                        .formatted(key, context()),
                "INSERT INTO log VALUES (%s, TG_OP);".formatted(key),
                "IF TG_OP = 'DELETE' THEN RAISE WARNING 'gone %', OLD.k; END IF;",
                table.equals("entry")
                        ? "IF TG_OP = 'INSERT' THEN INSERT INTO log SELECT k, n FROM account WHERE k = NEW.k; END IF;"
                        : "NULL;",
                "IF TG_OP = 'UPDATE' AND NEW.n % 7 = 0 THEN RETURN NULL; END IF;");
        String body = "LANGUAGE plpgsql AS $$BEGIN %s RETURN coalesce(NEW, OLD); %s END$$"
                .formatted(step, chance(2) ? "" : handler("RETURN NULL;"));
        return function(name, "() RETURNS trigger ", body)
                + "; CREATE TRIGGER %s %s %s ON %s FOR EACH ROW EXECUTE FUNCTION %1$s()"
                        .formatted(name, any("BEFORE", "AFTER"), event, table);
    }

    private String view(String name) {
        String masked = "CASE WHEN %s THEN n ELSE 0 END"
                .formatted(any(
                        "has_table_privilege('account', 'UPDATE')",
                        "pg_has_role('random_clerk', 'USAGE')",
                        "current_user = session_user"));
        String query = "SELECT k, %s AS n, %s AS note FROM %s WHERE %s"
                .formatted(
                        any("n", "n", masked),
                        any(context(), any(readers) + "(k)", "'-'") + "::text",
                        relation(),
                        any(
                                "true",
                                "n % 2 = 0",
                                "k IN (SELECT k FROM rate)",
                                "current_setting('app.tag', true) IS DISTINCT FROM k::text"));
        views.add(name);
        return "CREATE VIEW %s %s AS %s; %s%s"
                .formatted(
                        name,
                        any("", "", "WITH (security_invoker)", "WITH (security_barrier)"),
                        query,
                        grants(name),
                        chance(4) ? "; ALTER VIEW " + name + " OWNER TO random_clerk" : "");
    }

    /** A value that depends on the role, the settings or the catalogs. */
    private String context() {
        return any(
                "current_user",
                "session_user",
                "nullif(current_setting('app.tag', true), '')",
                "current_setting('TimeZone')",
                "(timestamptz '2024-03-01 20:00+00')::date",
                "has_table_privilege('compared.account', 'UPDATE')",
                "pg_has_role('random_clerk', 'USAGE')",
                "row_security_active('compared.account')",
                "obj_description('compared.account'::regclass, 'pg_class')",
                "(txid_current() > 0)",
                "(to_regclass('pg_temp.memo') IS NULL)",
                "current_database()");
    }

    /** A change of the session's role or settings. */
    String setting() {
        return any(
                "RESET ROLE",
                "RESET ROLE",
                "SET ROLE random_clerk",
                "SET ROLE " + any("random_clerk", "random_guest"),
                "SET TimeZone = " + any("'UTC'", "'Pacific/Auckland'"),
                "SET app.tag = " + key(),
                "DISCARD TEMP",
                "SELECT set_config('app.' || 'tag', '%s', %s)".formatted(key(), chance(2)));
    }

    /** A query, a write or a call. */
    String statement() {
        String name = "prepared" + random.nextInt(2);
        return switch (random.nextInt(25)) {
            case 0 -> "PREPARE " + name + " AS " + preparable();
            case 1, 2 -> any("EXECUTE ", "EXECUTE ", "EXECUTE ", "DEALLOCATE ") + name;
            case 3, 4 ->
                "DO $$DECLARE r text; x text; BEGIN %s RAISE NOTICE '%%', r; END$$"
                        .formatted(steps(1).replace("USING $1, $2", "")
                                .replace("$1", key())
                                .replace("$2", key()));
            case 5 ->
                "INSERT INTO entry VALUES (%s, 1), (%s, 2), (%s, 3); SELECT n FROM entry WHERE k = %3$s AND id = %s"
                        .formatted(key(), key(), key(), any("lastval()", "currval('entry_id_seq')"));
            default -> preparable();
        };
    }

    private String preparable() {
        String from = " FROM " + relation() + " WHERE " + condition(key());
        return switch (random.nextInt(11)) {
            case 0, 1, 2 -> "SELECT %s(%s, %s)".formatted(any(actions), key(), key());
            case 3 ->
                "SELECT k, %s(k, %s) FROM unnest(ARRAY[%s, %s]) AS k"
                        .formatted(any(actions), any("k", key()), key(), key());
            case 4 -> "SELECT k, " + any(context(), any(readers) + "(k)") + from;
            case 5 -> "SELECT count(*), sum(n)" + from;
            case 6, 7 -> "SELECT * FROM " + any(views) + " WHERE " + condition(key());
            case 8 -> "SELECT %s(%s)".formatted(any(readers), key());
            default -> write(key(), key()) + any("", " RETURNING k, n");
        };
    }

    /** An insert of several rows can violate only a key, and such an update only a check. */
    private String write(String key, String other) {
        String table = any("account", "account", "entry", "entry", "rate", "plain", "low");
        String length = "coalesce(length(%s(%s)), 0) %% 80".formatted(any(readers), other);
        return switch (random.nextInt(12)) {
            case 0, 1 -> "INSERT INTO %s VALUES (%s, %d)".formatted(table, key, random.nextInt(89));
            case 2 ->
                "INSERT INTO %s VALUES (%s, 1), (%s, 2)%s"
                        .formatted(table, key, other, any("", " ON CONFLICT DO NOTHING"));
            case 3 ->
                "INSERT INTO entry SELECT k, n FROM %s WHERE %s"
                        .formatted(any("account", "rate", "plain"), condition(key));
            case 4 -> "DELETE FROM %s WHERE k IN (%s, %s)".formatted(table, key, other);
            // The order of the ids of two keys is that of a scan, so a moved entry gives its id up.
            case 5 ->
                "UPDATE %s SET k = %s%s WHERE k = %s"
                        .formatted(table, other, table.equals("entry") ? ", id = 0" : "", key);
            case 6 ->
                "INSERT INTO account VALUES (%s, 1), (%s, 2) ON CONFLICT (k) DO UPDATE SET n = account.n / 2"
                        .formatted(key, other);
            case 7 ->
                "WITH gone AS (DELETE FROM account WHERE k IN (%s, %s) RETURNING *) INSERT INTO entry TABLE gone"
                        .formatted(key, other);
            case 8 ->
                any("INSERT INTO " + table + " VALUES (%s, %s)", "UPDATE account SET n = %2$s WHERE k = %1$s")
                        .formatted(key, length);
            default ->
                "UPDATE %s SET n = %s WHERE %s".formatted(table, any("n + 9", "n / 2", "(n + k) % 90"), condition(key));
        };
    }

    private String relation() {
        return !views.isEmpty() && chance(4) ? any(views) : any("account", "account", "entry", "rate", "plain");
    }

    private String condition(String key) {
        return any("k = " + key, "k = " + key, "k >= " + key, "k IN (" + key + ", " + key() + ")", "true");
    }

    private String key() {
        return Integer.toString(10 * random.nextInt(30));
    }

    private boolean chance(int oneIn) {
        return random.nextInt(oneIn) == 0;
    }

    private String any(String... choices) {
        return any(List.of(choices));
    }

    private String any(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
