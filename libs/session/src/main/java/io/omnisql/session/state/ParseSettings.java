package io.omnisql.session.state;

import io.omnisql.postgres.sql.Footprint;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.session.request.Prepared;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Follows the settings under which PostgreSQL reads the constants of a statement, and finds the types of its parameters. It does that
 * when the statement is prepared, so a copy must be prepared under the same. Event loop only.
 */
public final class ParseSettings {
    static final String SEARCH_PATH = "search_path";

    /** Stands for the value with which the session has begun. */
    static final String INITIAL = "\0";

    /** PostgreSQL reports these at the end of a request. */
    private static final List<String> REPORTED =
            List.of("client_encoding", "standard_conforming_strings", "DateStyle", "IntervalStyle", "TimeZone");

    /** A survey finds these at the end of a transaction, like the search path. */
    private static final Set<String> SURVEYED = Set.of(
            "array_nulls",
            "backslash_quote",
            "lc_monetary",
            "timezone_abbreviations",
            "transform_null_equals",
            "xmloption");

    /** By the word after SET, the reported settings whose value is one token. */
    private static final Map<String, String> SIMPLE =
            Map.of("timezone", "TimeZone", "time", "TimeZone", "intervalstyle", "IntervalStyle");

    private static final Set<String> OTHER_REPORTED = Set.of(
            "client_encoding", "names", "standard_conforming_strings", "datestyle", "all", Footprint.ANY_SETTING);

    /** By their names, the statements that the request has prepared after one that may have changed settings unseen. */
    private final Map<String, Prepared> afterCode = new HashMap<>();

    /** What SET has changed in this request. */
    private final Map<String, String> ofRequest = new HashMap<>();

    private Map<String, String> values = Map.of();
    private boolean hasRunCode;
    private boolean isUnknownInRequest;
    private boolean isUnknownInTransaction;
    private boolean isPathUnknown;

    /** Those of a backend between two transactions. */
    static Map<String, String> of(Map<String, String> reports, Map<String, String> changed) {
        Map<String, String> found = new HashMap<>();
        REPORTED.forEach(name -> found.put(name, reports.getOrDefault(name, INITIAL)));
        Stream.concat(SURVEYED.stream(), Stream.of(SEARCH_PATH))
                .forEach(name -> found.put(name, changed.getOrDefault(name, INITIAL)));
        return Map.copyOf(found);
    }

    /**
     * Those under which a backend with these settings must prepare a copy. The statement's settings must be known. PostgreSQL looks its
     * names up again under a later search path, so the first one matters only for parameters whose types the node was not told.
     */
    static Map<String, String> forCopy(Prepared statement, Map<String, String> ofBackend) {
        Map<String, String> wanted = new HashMap<>(ofBackend);
        Map<String, String> first = statement.settings();
        if (first != null && statement.mayHaveConstants()) {
            wanted.putAll(first);
        }
        String path = statement.searchPath();
        wanted.put(
                SEARCH_PATH,
                path != null && statement.mayInferParameters() ? path : ofBackend.getOrDefault(SEARCH_PATH, INITIAL));
        return wanted;
    }

    /** A report or a survey has arrived. */
    void update(Map<String, String> reports, Map<String, String> changed) {
        Map<String, String> now = of(reports, changed);
        if (REPORTED.stream().anyMatch(name -> isUnexplained(name, now.get(name)))) {
            afterCode.values().forEach(statement -> statement.parsedUnder(null, statement.searchPath()));
        }
        values = now;
    }

    private boolean isUnexplained(String name, @Nullable String value) {
        return value != null && !value.equals(values.get(name)) && !ofRequest.containsKey(name);
    }

    /** PostgreSQL has run a statement of the request. */
    public void completed(Statement statement) {
        switch (statement.kind()) {
            case SET -> set(statement.name(), statement.value());
            case BEGIN, PREPARE, SHOW -> {}
            case COMMIT, ROLLBACK, SUBTRANSACTION, SESSION -> { // They can undo a SET.
                isUnknownInRequest |= !ofRequest.isEmpty();
                hasRunCode = true;
            }
            default -> hasRunCode = true;
        }
        if (statement.callsSetConfig()) {
            statement.names().footprint().unbound().localSettings().forEach(name -> set(name, null));
        }
    }

    private void set(String name, @Nullable String value) {
        String simple = SIMPLE.get(name);
        if (simple != null && value != null) {
            ofRequest.put(simple, value);
        } else {
            isUnknownInRequest |= simple != null || OTHER_REPORTED.contains(name);
        }
        isUnknownInTransaction |= SURVEYED.contains(name) || name.equals("xml");
        isPathUnknown |=
                Set.of(SEARCH_PATH, "schema", "all", Footprint.ANY_SETTING).contains(name);
    }

    /** PostgreSQL has prepared this statement. */
    void prepared(String name, Prepared statement) {
        Map<String, String> now = values;
        if (!ofRequest.isEmpty()) {
            now = new HashMap<>(values);
            now.putAll(ofRequest);
        }
        statement.parsedUnder(
                isUnknownInRequest || isUnknownInTransaction ? null : now,
                isPathUnknown ? null : values.get(SEARCH_PATH));
        if (hasRunCode) {
            afterCode.put(name, statement);
        }
    }

    /** The request is answered or lost. */
    public void requestEnded(boolean isInBlock) {
        afterCode.clear();
        ofRequest.clear();
        hasRunCode = false;
        isUnknownInRequest = false;
        isUnknownInTransaction &= isInBlock;
        isPathUnknown &= isInBlock;
    }
}
