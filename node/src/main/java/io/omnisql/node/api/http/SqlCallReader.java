package io.omnisql.node.api.http;

import io.omnisql.node.api.client.SqlWithParameters;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.server.Names;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Converts a request into a {@link SqlCall}. Refuses unknown fields, because a misspelt one could change what it does. */
record SqlCallReader(Duration defaultTimeout) {
    static final int STATEMENTS_MAX = 1_000;
    static final int PARAMETERS_MAX = 65_535;
    static final int KEY_CHARACTERS_MAX = 255;
    static final Duration TIMEOUT_MAX = Duration.ofMinutes(10);
    static final Duration STALENESS_MAX = Duration.ofDays(1);

    /** The settings that a request may give: those that change the meaning or the result of a statement. */
    private static final List<String> SETTINGS = List.of("""
            array_nulls backslash_quote bytea_output check_function_bodies createrole_self_grant datestyle
            default_table_access_method default_text_search_config default_toast_compression
            default_transaction_isolation escape_string_warning extra_float_digits intervalstyle lc_monetary lc_numeric
            lc_time plpgsql.check_asserts plpgsql.variable_conflict quote_all_identifiers
            restrict_nonsystem_relation_kind row_security search_path timezone timezone_abbreviations
            transform_null_equals xmlbinary xmloption""".split("\\s+", -1));

    /** Settings travel in the startup packet, which PostgreSQL limits to 10,000 bytes. */
    private static final int SETTINGS_BYTES_MAX = 8_000;

    /** PostgreSQL truncates a longer name, perhaps to that of another database. */
    private static final int NAME_BYTES_MAX = 63;

    /** The memory of the objects for one value. */
    private static final int VALUE_BYTES = 96;

    private static final Pattern DURATION = Pattern.compile("(\\d{1,9})(ms|s|min|m)");
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    /** The headers that can replace fields of the body. */
    record Headers(@Nullable String readLevel, @Nullable String idempotencyKey) {}

    /** Reserves memory beyond that for the bytes of the body. */
    interface Memory {
        void reserve(long bytes) throws RequestRefused;
    }

    SqlCall read(byte[] body, Headers headers, Memory memory) throws RequestRefused {
        SqlRequest request = parsed(body, memory);
        String level = one("read level", request.readLevel(), headers.readLevel);
        long notBefore = Objects.requireNonNullElse(request.notBefore(), 0L);
        if (notBefore < 0) {
            throw RequestRefused.malformed("not_before must not be negative");
        }
        return new SqlCall(
                statements(request),
                database(request.database()),
                level == null ? null : level(level),
                notBefore,
                maxStaleness(request.maxStaleness()),
                settings(Objects.requireNonNullElse(request.settings(), Map.of())),
                idempotencyKey(one("idempotency key", request.idempotencyKey(), headers.idempotencyKey)),
                timeout(request.timeout()));
    }

    private static SqlRequest parsed(byte[] body, Memory memory) throws RequestRefused {
        try {
            memory.reserve(bytesOfValues(body));
            SqlRequest request = MAPPER.readValue(body, SqlRequest.class);
            if (request == null) {
                throw RequestRefused.malformed("the body must be a JSON object");
            }
            return request;
        } catch (JacksonException e) {
            throw RequestRefused.malformed(JsonProblem.of(e));
        }
    }

    /** The memory for the values that become objects of their own. An array or object among the parameters is only one text. */
    private static long bytesOfValues(byte[] body) {
        long bytes = 0;
        try (JsonParser in = MAPPER.createParser(body)) {
            for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
                bytes += VALUE_BYTES
                        + (token == JsonToken.VALUE_NUMBER_FLOAT
                                ? Parameter.decimal(in.getDecimalValue()).length()
                                : 0);
                TokenStreamContext outer =
                        token.isStructStart() ? in.streamReadContext().getParent() : null;
                if (outer != null
                        && outer.inArray()
                        && "parameters".equals(outer.getParent().currentName())) {
                    in.skipChildren();
                }
            }
        }
        return bytes;
    }

    private static @Nullable String one(String what, @Nullable String inBody, @Nullable String inHeader)
            throws RequestRefused {
        if (inBody != null && inHeader != null && !inBody.equals(inHeader)) {
            throw RequestRefused.malformed("the " + what + " of the header and that of the body differ");
        }
        return inBody == null ? inHeader : inBody;
    }

    private static ReadLevel level(String name) throws RequestRefused {
        return ReadLevel.parse(name)
                .orElseThrow(() -> RequestRefused.malformed(
                        "the read level must be local, leader or linearizable, but was \"" + name + "\""));
    }

    private static @Nullable String idempotencyKey(@Nullable String key) throws RequestRefused {
        if (key != null && (key.isBlank() || key.length() > KEY_CHARACTERS_MAX)) {
            throw RequestRefused.malformed("an idempotency key has 1 to " + KEY_CHARACTERS_MAX + " characters");
        }
        return key == null ? null : stored(key);
    }

    private static String database(@Nullable String name) throws RequestRefused {
        if (name != null && (name.isEmpty() || bytes(name) > NAME_BYTES_MAX)) {
            throw RequestRefused.malformed("the name of a database has 1 to " + NAME_BYTES_MAX + " bytes");
        }
        return name == null ? Names.DATABASE : stored(name);
    }

    private static int bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    private Duration timeout(@Nullable String text) throws RequestRefused {
        if (text == null) {
            return defaultTimeout;
        }
        Duration timeout = duration("timeout", text);
        if (timeout.isZero() || timeout.compareTo(TIMEOUT_MAX) > 0) {
            throw RequestRefused.malformed("the timeout must be above 0 and at most " + TIMEOUT_MAX.toMinutes() + "m");
        }
        return timeout;
    }

    private static Duration maxStaleness(@Nullable String text) throws RequestRefused {
        Duration bound = text == null ? Duration.ZERO : duration("max_staleness", text);
        if (bound.compareTo(STALENESS_MAX) > 0) {
            throw RequestRefused.malformed("max_staleness must be at most " + STALENESS_MAX.toMinutes() + "m");
        }
        return bound;
    }

    private static Duration duration(String what, String text) throws RequestRefused {
        Matcher matcher = DURATION.matcher(text.strip());
        if (!matcher.matches()) {
            throw RequestRefused.malformed("the " + what + " must look like 500ms, 5s or 1m, but was \"" + text + "\"");
        }
        long amount = Long.parseLong(matcher.group(1));
        return switch (matcher.group(2)) {
            case "ms" -> Duration.ofMillis(amount);
            case "s" -> Duration.ofSeconds(amount);
            default -> Duration.ofMinutes(amount);
        };
    }

    private static SortedMap<String, String> settings(Map<String, String> given) throws RequestRefused {
        SortedMap<String, String> settings = new TreeMap<>();
        for (Map.Entry<String, String> setting : given.entrySet()) {
            String name = setting.getKey().toLowerCase(Locale.ROOT);
            if (!SETTINGS.contains(name)) {
                throw RequestRefused.malformed(
                        "the setting \"" + name + "\" cannot be given over HTTP, only " + String.join(", ", SETTINGS));
            }
            if (setting.getValue() == null || settings.put(name, stored(setting.getValue())) != null) {
                throw RequestRefused.malformed("the setting \"" + name + "\" needs one text as its value");
            }
        }
        if (settings.values().stream().mapToInt(SqlCallReader::bytes).sum() > SETTINGS_BYTES_MAX) {
            throw RequestRefused.malformed("the values of the settings have at most " + SETTINGS_BYTES_MAX + " bytes");
        }
        return settings;
    }

    private static List<SqlWithParameters> statements(SqlRequest request) throws RequestRefused {
        boolean single = request.sql() != null;
        if (single == (request.statements() != null) || (!single && request.parameters() != null)) {
            throw RequestRefused.malformed("a request has either sql (and parameters) or statements");
        }
        if (single) {
            return List.of(statement(request.sql(), request.parameters()));
        }
        List<SqlRequest.Statement> given = Objects.requireNonNull(request.statements());
        if (given.isEmpty() || given.size() > STATEMENTS_MAX) {
            throw RequestRefused.malformed("a request has 1 to " + STATEMENTS_MAX + " statements");
        }
        List<SqlWithParameters> statements = new ArrayList<>(given.size());
        for (SqlRequest.@Nullable Statement statement : given) {
            if (statement == null) {
                throw RequestRefused.malformed("a statement must not be null");
            }
            statements.add(statement(statement.sql(), statement.parameters()));
        }
        return statements;
    }

    private static SqlWithParameters statement(@Nullable String sql, @Nullable List<@Nullable Parameter> values)
            throws RequestRefused {
        if (sql == null) {
            throw RequestRefused.malformed("a statement needs its text in sql");
        }
        List<@Nullable String> parameters = new ArrayList<>();
        if (values != null && values.size() > PARAMETERS_MAX) {
            throw RequestRefused.malformed("a statement has at most " + PARAMETERS_MAX + " parameters");
        }
        for (Parameter value : Objects.requireNonNullElse(values, List.<Parameter>of())) {
            parameters.add(value == null ? null : stored(value.text()));
        }
        return new SqlWithParameters(stored(sql), parameters);
    }

    /** Returns the text if PostgreSQL can store it unchanged. */
    private static String stored(String text) throws RequestRefused {
        if (text.indexOf('\0') >= 0) {
            throw RequestRefused.malformed("PostgreSQL's texts cannot contain the character U+0000");
        }
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            // The encoder would replace it with a question mark.
            throw new RequestRefused(SqlState.CHARACTER_NOT_IN_REPERTOIRE, "a text contains half of a surrogate pair");
        }
        return text;
    }
}
