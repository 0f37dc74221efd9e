package io.omnisql.node.cluster.random;

import java.util.List;

/** Column types with some values as SQL literals. The number of values is small, so that they repeat. */
enum ColumnType {
    INT("int", true, "0", "1", "2", "3", "-7", "2147483647"),
    BIGINT("bigint", true, "0", "1", "9007199254740993", "-9223372036854775808"),
    SMALLINT("smallint", true, "0", "1", "-32768"),
    NUMERIC("numeric", true, "0", "1", "1.0", "1.000", "'NaN'", "'Infinity'", "12345678901234567890.123456789"),
    MONEY_LIKE("numeric(12,2)", true, "0", "1.5", "99.995", "-0.01"),
    FLOAT("float8", true, "0", "'-0'", "0.1", "1e300", "'NaN'", "'-Infinity'", "0.30000000000000004"),
    TEXT(
            "text",
            true,
            "''",
            "'a'",
            "'A'",
            "'a '",
            "'it''s'",
            "E'\\\\'",
            "'NULL'",
            "'ü€😀'",
            "E'\\t\\n'",
            "'\"(,)\"'",
            "'$$'"),
    LONG_TEXT(
            "text",
            true,
            "'a'",
            "repeat('long ', 3000)",
            "(SELECT string_agg(md5(i::text), '') FROM generate_series(1, 300) i)"),
    VARCHAR("varchar(7)", true, "''", "'seven77'", "'a'", "'   '"),
    CHAR("char(4)", true, "''", "'a'", "'a  '", "'abcd'"),
    BOOLEAN("boolean", true, "true", "false"),
    TIMESTAMPTZ(
            "timestamptz",
            true,
            "'2024-02-29 12:00+01'",
            "'infinity'",
            "'0044-03-15 BC'",
            "'1999-12-31 23:59:59.999999Z'"),
    TIMESTAMP("timestamp(3)", true, "'2024-02-29 12:00:00.0005'", "'-infinity'", "'2000-01-01'"),
    DATE("date", true, "'2024-02-29'", "'infinity'", "'4713-01-01 BC'"),
    TIME("timetz", true, "'24:00+00'", "'12:00:00.000001-08'"),
    INTERVAL(
            "interval",
            true,
            "'1 mon -1 day'",
            "'30 days'",
            "'1 month'",
            "'-0.000001 s'",
            "'1 year 2 mons -3 days 04:05:06.7'"),
    UUID("uuid", true, "'00000000-0000-0000-0000-000000000000'", "'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11'"),
    JSONB("jsonb", true, "'{}'", "'[1, 1.0, null]'", "'{\"b\": 1, \"a\": {\"é\": \"\\\\\"}}'", "'null'"),
    JSON("json", false, "'{}'", "'{ \"b\":1,  \"b\":2 }'", "'null'"),
    INT_ARRAY("int[]", true, "'{}'", "'{1,NULL,3}'", "'[0:1]={7,8}'", "'{{1,2},{3,4}}'"),
    TEXT_ARRAY("text[]", true, "'{}'", "'{a,NULL,\"NULL\",\"\"}'", "ARRAY['it''s', '\"', E'\\\\']"),
    BYTEA("bytea", true, "''", "'\\x00ff'", "'\\x5c27'"),
    INT_RANGE("int4range", true, "'empty'", "'[1,5)'", "'(,3]'", "'(,)'"),
    DATE_RANGES("datemultirange", true, "'{}'", "'{[2024-01-01,2024-02-01),[2025-01-01,)}'"),
    INET("inet", true, "'10.0.0.1/8'", "'::1'", "'10.0.0.1'"),
    BITS("varbit", true, "B''", "B'101'", "B'0101'"),
    POINT("point", false, "'(1,2)'", "'(-0,1e-300)'"),
    XML("xml", false, "'<a b=\"1\"/>'", "'text'", "''"),
    SEARCH("tsvector", true, "'a:1 b:2,3A'", "''", "to_tsvector('english', 'The quick brown foxes')"),
    MONEY("money", true, "1.5::money", "'-$1,234.56'"),
    NAME("name", true, "'a'", "'B'", "''"),
    INTERNAL_CHAR("\"char\"", true, "'a'", "''", "'\\351'"),
    /** An enum, a domain, a domain over an array, a composite type and its array: {@link Creations#common} creates them. */
    MOOD("mood", true, "'sad'", "'ok'", "'it''s, \"fine\"'"),
    EVEN("even", true, "0", "2", "-4"),
    TAGS("tags", true, "'{}'", "'{a,b}'"),
    PAIR(
            "pair",
            true,
            "ROW(1, 'a', 'ok')",
            "ROW(NULL, '', NULL)",
            "ROW(NULL, NULL, NULL)",
            "'(2,\"it''s \\\\\\\\ \"\"\",sad)'"),
    PAIRS("pair[]", true, "'{}'", "ARRAY[ROW(1, 'a,b', 'ok')]::pair[]");

    static final List<ColumnType> ALL = List.of(values());
    /** For primary keys and unique indexes. */
    static final List<ColumnType> KEYS =
            List.of(INT, BIGINT, NUMERIC, TEXT, VARCHAR, CHAR, UUID, DATE, MOOD, EVEN, INT_RANGE, FLOAT);

    final String sql;
    final boolean hasEquality;

    @SuppressWarnings("ImmutableEnumChecker") // It is a copy by List.of.
    private final List<String> literals;

    ColumnType(String sql, boolean hasEquality, String... literals) {
        this.sql = sql;
        this.hasEquality = hasEquality;
        this.literals = List.of(literals);
    }

    String value(Choice choice) {
        return choice.of(literals);
    }

    /** Returns a value with its type, for places where PostgreSQL cannot infer it. */
    String typed(Choice choice) {
        return "(" + value(choice) + ")::" + sql;
    }
}
