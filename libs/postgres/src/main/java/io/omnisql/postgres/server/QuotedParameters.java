package io.omnisql.postgres.server;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The parameters that the administrator has written with the quotes or comments of postgresql.conf. Earlier releases took those as part of
 * the value, and PostgreSQL may accept a value only in that form. A node that has started with such a file must still start. Immutable.
 */
public final class QuotedParameters {
    /** Those of a file without quotes and comments. */
    public static final QuotedParameters NONE = of(Map.of());

    private final Map<String, String> unquoted;
    private final Map<String, String> written = new HashMap<>();

    private QuotedParameters(Map<String, String> given) {
        unquoted = PostgresParameters.checked(given);
        Map<String, String> flat = PostgresParameters.byFlatName(given);
        unquoted.forEach((name, value) -> written.put(name, Objects.requireNonNull(flat.get(name.replace('.', '_')))));
        written.entrySet().removeAll(unquoted.entrySet());
    }

    /** Throws like {@link PostgresParameters#checked}. */
    public static QuotedParameters of(Map<String, String> given) {
        return new QuotedParameters(given);
    }

    /** These checked parameters, with the written form of each that still has its value. */
    Map<String, String> asWritten(Map<String, String> parameters) {
        var all = new HashMap<>(parameters);
        written.forEach((name, text) -> all.replace(name, unquoted.get(name), text));
        return all;
    }

    /** The sorted names of the parameters that are in force in their written form. */
    public List<String> keptIn(Map<String, String> inForce) {
        return written.keySet().stream()
                .filter(name -> Objects.equals(written.get(name), inForce.get(name)))
                .sorted()
                .toList();
    }

    /** The parameters for a changed file. Those in force keep their written form until the administrator changes one of them. */
    public Map<String, String> afterChange(Map<String, String> inForce, Map<String, String> wanted) {
        List<String> kept = keptIn(inForce);
        boolean staysKept =
                !kept.isEmpty() && kept.stream().allMatch(name -> Objects.equals(unquoted.get(name), wanted.get(name)));
        return staysKept ? asWritten(wanted) : wanted;
    }
}
