package io.omnisql.router;

import static java.util.Map.entry;
import static java.util.Objects.requireNonNull;

import io.omnisql.testkit.TestCluster;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Seeded calls of the built-in functions in pg_proc: alone, for one key and across groups, with the tables of {@link RandomCode}. */
final class RandomCalls {
    private static final String FUNCTIONS = """
            SELECT proname, oidvectortypes(proargtypes), provolatile FROM pg_proc
            WHERE pronamespace = 'pg_catalog'::regnamespace AND prokind = 'f' AND has_function_privilege(oid, 'EXECUTE') ORDER BY 1, 2""";

    /** These wait, signal other sessions, or have an object id in a notice. */
    private static final Pattern NOT_CALLED =
            Pattern.compile("pg_sleep.*|pg_(cancel|terminate)_backend|pg_tablespace_databases");

    /** Only the success of these is compared. */
    private static final Pattern WITHOUT_ONE_VALUE = Pattern.compile(
            String.join(
                    "|",
                    // Two plain servers with the same rows give different values.
                    "now|timeofday|(clock|statement|transaction)_timestamp|random.*|gen_random_uuid|uuidv[47]|array_(sample|shuffle)",
                    "pg_backend_pid|inet_(client|server)_.*|pg_(postmaster_start|conf_load)_time|pg_stat_.*|pg_cursor|pg_lock_status",
                    "(txid|pg)_current.*|pg_control_.*|lo_(creat|create|from_bytea)|pg_logical_emit_message|pg_get_userbyid|pg_relation_file(path|node)|pg_.*_size",
                    // These describe the server: its settings, its logins, and the schemas and partitions in its
                    // catalogs.
                    "pg_show_all_settings|pg_get_replication_slots|system_user|database_to_xml.*|pg_get_partkeydef|pg_partition_.*"));

    private static final List<String> TEXTS = List.of(
            "'account'",
            "'compared.plain'",
            "'app'",
            "'SELECT'",
            "'n'",
            "'english'",
            "'day'",
            "'UTF8'",
            "'TimeZone'",
            "'a b'",
            "'YYYY'",
            "'SELECT sum(n) FROM account'",
            "'entry_id_seq'",
            "'USAGE'");
    private static final List<String> NUMBERS = List.of("0", "1", "2", "(-3)", "k");
    private static final List<String> RELATIONS =
            List.of("'account'::regclass", "'plain'::regclass", "'view0'::regclass");

    /** Values for the types of arguments. The column k makes a call depend on the row. */
    private static final Map<String, List<String>> VALUES = Map.ofEntries(
            entry("text", TEXTS),
            entry("name", TEXTS),
            entry("character", TEXTS),
            entry("smallint", NUMBERS),
            entry("integer", NUMBERS),
            entry("bigint", NUMBERS),
            entry("numeric", List.of("0", "1.5", "k")),
            entry("real", List.of("0.1", "k")),
            entry("double precision", List.of("0.1", "(-1)", "k")),
            entry("money", List.of("1.5", "k")),
            entry("boolean", List.of("true", "false")),
            entry("oid", RELATIONS),
            entry("regclass", RELATIONS),
            entry("regconfig", List.of("'english'")),
            entry("bytea", List.of("'abc'")),
            entry("date", List.of("'2024-02-29'")),
            entry("time without time zone", List.of("'20:00'")),
            entry("time with time zone", List.of("'20:00+01'")),
            entry("timestamp without time zone", List.of("'2024-03-01 20:00'")),
            entry("timestamp with time zone", List.of("'2024-03-01 20:00+00'")),
            entry("interval", List.of("'1 month'", "'36 hours'")),
            entry("json", List.of("'{\"a\": [1, 2]}'")),
            entry("jsonb", List.of("'{\"a\": [1, 2]}'", "'[1]'")),
            entry("jsonpath", List.of("'$.a'")),
            entry("text[]", List.of("'{a}'", "'{a,1}'")),
            entry("tsquery", List.of("'a'")),
            entry("tsvector", List.of("'a b'")),
            entry("inet", List.of("'127.0.0.1/8'")),
            entry("uuid", List.of("'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11'")),
            entry("\"any\"", List.of("k", "'account'::regclass", "0.1::float8")),
            entry("anyelement", List.of("k", "'account'::regclass")),
            entry("anyarray", List.of("ARRAY[k, 1]")),
            entry("anyrange", List.of("int4range(0, k)")));

    /** A built-in function. */
    record Function(String name, List<String> arguments, boolean isImmutable) {}

    private final Random random;
    private final List<Function> all;
    private final List<Function> mutable;

    RandomCalls(Random random, List<Function> functions) {
        this.random = random;
        this.all = functions;
        this.mutable = functions.stream().filter(each -> !each.isImmutable).toList();
    }

    /** Those that this session may call, and for whose arguments there are values. */
    static List<Function> functionsOf(Connection plain) throws SQLException {
        return TestCluster.query(plain, FUNCTIONS).stream()
                .map(row -> row.split("\\|", -1))
                .map(row -> new Function(
                        row[0],
                        Stream.of(row[1].split(", ", -1))
                                .filter(type -> !type.isEmpty())
                                .toList(),
                        row[2].equals("i")))
                .filter(each -> VALUES.keySet().containsAll(each.arguments)
                        && !NOT_CALLED.matcher(each.name).matches())
                .toList();
    }

    /** A query with one call. Most are of functions that are not immutable. */
    String next() {
        Function function = any(random.nextInt(4) == 0 ? all : mutable);
        String call = function.arguments.stream()
                .map(type -> argument(function, type))
                .collect(Collectors.joining(", ", "pg_catalog.\"" + function.name + "\"(", ")"));
        String rows = any(List.of(
                "(SELECT 20) AS one (k)",
                "account WHERE k = 120",
                "account WHERE k IN (20, 120)",
                "account WHERE k IN (20, 120)"));
        return hasOneValue(function)
                ? "SELECT k, %s::text FROM %s".formatted(call, rows)
                : "SELECT count(result) >= 0 FROM (SELECT %s::text FROM %s OFFSET 0) AS called (result)"
                        .formatted(call, rows);
    }

    /** An immutable function would compute with an object's id. */
    private String argument(Function function, String type) {
        String value = any(requireNonNull(VALUES.get(type)));
        return (function.isImmutable && RELATIONS.contains(value) ? "7" : value)
                + (type.contains("any") ? "" : "::" + type);
    }

    private static boolean hasOneValue(Function function) {
        return !WITHOUT_ONE_VALUE.matcher(function.name).matches();
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
