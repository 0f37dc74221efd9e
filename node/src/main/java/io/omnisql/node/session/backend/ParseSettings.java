package io.omnisql.node.session.backend;

import io.omnisql.node.session.routing.Prepared;
import io.omnisql.postgres.sql.Footprint;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.postgres.sql.Statement.Trait;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Follows the settings under which PostgreSQL reads the constants of a statement. It does that once, when the statement is prepared, so
 * a copy must be prepared under the same. Event loop only.
 */
public final class ParseSettings {
    /** PostgreSQL reports these at the end of a request. */
    private static final Set<String> REPORTED =
            Set.of("client_encoding", "standard_conforming_strings", "DateStyle", "IntervalStyle", "TimeZone");

    /** A survey finds these at the end of a transaction. */
    private static final Set<String> SURVEYED = Set.of(
            "array_nulls",
            "backslash_quote",
            "lc_monetary",
            "timezone_abbreviations",
            "transform_null_equals",
            "xmloption");

    /** All of them. */
    static final List<String> NAMES =
            Stream.concat(REPORTED.stream(), SURVEYED.stream()).sorted().toList();

    /** How SET and RESET name the reported ones. */
    private static final Set<String> REPORTED_WORDS = Set.of(
            "client_encoding",
            "names",
            "standard_conforming_strings",
            "datestyle",
            "intervalstyle",
            "timezone",
            "time");

    /** By their names, the statements that the request has prepared after another has run, whose effects a report may yet show. */
    private final Map<String, Prepared> afterStatement = new HashMap<>();

    private Map<String, String> values = Map.of();
    private boolean hasRunStatement;
    private boolean isUnknownInRequest;
    private boolean isUnknownInTransaction;

    /** Those of a backend between two transactions. A setting that has its initial value may be missing. */
    static Map<String, String> of(Map<String, String> reports, Map<String, String> changed) {
        Map<String, String> found = new HashMap<>();
        for (String name : NAMES) {
            String value = (REPORTED.contains(name) ? reports : changed).get(name);
            if (value != null) {
                found.put(name, value);
            }
        }
        return Map.copyOf(found);
    }

    /** A report or a survey has arrived. */
    void update(Map<String, String> reports, Map<String, String> changed) {
        Map<String, String> now = of(reports, changed);
        if (!now.equals(values)) {
            afterStatement.values().forEach(statement -> statement.parsedUnder(null));
            values = now;
        }
    }

    /** PostgreSQL has run a statement of the request. */
    public void completed(Statement statement) {
        hasRunStatement |= statement.kind() != Kind.BEGIN;
        if (statement.kind() == Kind.SET) {
            set(statement.name());
        } else if (statement.has(Trait.SET_CONFIG)) {
            statement.names().footprint().unbound().localSettings().forEach(this::set);
        }
    }

    private void set(String name) {
        isUnknownInRequest |= REPORTED_WORDS.contains(name) || name.equals(Footprint.ANY_SETTING);
        isUnknownInTransaction |= SURVEYED.contains(name) || name.equals("xml");
    }

    /** PostgreSQL has prepared this statement. */
    void prepared(String name, Prepared statement) {
        statement.parsedUnder(isUnknownInRequest || isUnknownInTransaction ? null : values);
        if (hasRunStatement) {
            afterStatement.put(name, statement);
        }
    }

    /** The request is answered or lost. */
    public void requestEnded(boolean isInBlock) {
        afterStatement.clear();
        hasRunStatement = false;
        isUnknownInRequest = false;
        isUnknownInTransaction &= isInBlock;
    }
}
