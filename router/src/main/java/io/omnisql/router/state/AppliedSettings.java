package io.omnisql.router.state;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.router.catalog.Modes;
import io.omnisql.router.code.SettingChanges;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Sql;
import io.omnisql.router.wire.Work;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The client's settings that one session has, and the statements that change them. */
public final class AppliedSettings {
    /** No setting has this value. */
    public static final String UNKNOWN = "\0";

    /** A group's node surveys a session after each change of its settings, which pays only in a long series. The length is an estimate. */
    private static final int GENERIC_RUNS_MIN = 200;

    /** The router sets these for split queries. They take effect within a query string, and are no lists, which SET would quote. */
    private static final Set<String> DEFERRABLE =
            Set.of("lock_timeout", "constraint_exclusion", "cursor_tuple_fraction");

    /** SET would take the whole value of these settings for one name. */
    private static final Set<String> LISTS = Set.of("search_path", "temp_tablespaces", "local_preload_libraries");

    private static final Pattern ELEMENT = Pattern.compile("(?:\"[^\"]*+\")++|[^\\s,]++");
    private static final Pattern CAPITALS = Pattern.compile("[A-Z]+");

    private final Backend session;
    private final Set<String> setLocally = new HashSet<>();
    private final List<Map<String, String>> atSavepoints = new ArrayList<>();
    private Map<String, String> outside = Map.of();
    private Map<String, String> current = Map.of();
    private String plannedFor = "";
    private Map<String, String> beforeGeneric = Map.of();
    private Map<String, String> generic = Map.of();
    private int genericRuns;

    AppliedSettings(Backend session) {
        this.session = session;
    }

    /** Within a transaction the changes last only as long as that. */
    public void apply(Map<String, String> wanted) throws IOException {
        genericRuns = 0;
        change(wanted);
    }

    /**
     * Like {@link #apply} in a transaction, but it may save the round trip, and return statements that must precede the next one in its query
     * string. They may never run, so their settings count as unknown.
     */
    public String applyOrDefer(Map<String, String> wanted) throws IOException {
        Set<String> names = differences(wanted);
        if (!DEFERRABLE.containsAll(names) || !wanted.keySet().containsAll(names)) {
            apply(wanted);
            return "";
        }
        setLocally.addAll(names);
        forget(names);
        return names.stream()
                .map(name -> "SET LOCAL " + name + " = " + Sql.literal(wanted.get(name)) + "; ")
                .collect(Collectors.joining());
    }

    /** Applies the settings for one of the {@link RangePlans}. After a series of these, the session allows generic plans until the next {@link #apply}. */
    @SuppressWarnings("ReferenceEquality") // Unchanged settings are the same object.
    void applyForGenericPlan(Map<String, String> wanted) throws IOException {
        if (wanted != beforeGeneric) {
            beforeGeneric = wanted;
            genericRuns = 0;
        }
        if (!allowsGenericPlans() && ++genericRuns == GENERIC_RUNS_MIN) {
            generic = SessionParameters.with(wanted, "plan_cache_mode", "auto");
        }
        change(allowsGenericPlans() ? generic : wanted);
    }

    /** Lets the session prepare a statement with these values. */
    void parseWith(ParseSettings earlier, Work work) throws IOException {
        Map<String, String> usual = current;
        boolean isPrepared = false;
        try {
            change(earlier.within(usual));
            work.run();
            isPrepared = true;
        } finally {
            if (!isPrepared) {
                forget(ParseSettings.NAMES);
            }
        }
        change(usual);
    }

    boolean allowsGenericPlans() {
        return genericRuns == GENERIC_RUNS_MIN;
    }

    @SuppressWarnings("ReferenceEquality") // Unchanged settings are the same object.
    private void change(Map<String, String> wanted) throws IOException {
        boolean isLocal = session.status() != 'I';
        if (!isLocal && !setLocally.isEmpty()) {
            setLocally.clear();
            current = outside;
        }
        if (wanted == current) {
            return;
        }
        List<String> ofNode = new ArrayList<>();
        List<String> others = new ArrayList<>();
        Set<String> names = differences(wanted);
        for (String name : names) {
            String value = wanted.get(name);
            if (name.startsWith(ClientSettings.PREFIX)) {
                ofNode.add("SET %s %s TO %s"
                        .formatted(isLocal ? "LOCAL" : "", name, value == null ? "DEFAULT" : Sql.literal(value)));
            } else {
                others.add("SELECT pg_catalog.set_config(%s, %s, %s)"
                        .formatted(Sql.literal(name), Sql.literal(value), isLocal));
            }
        }
        // The guards are asked while planning, so plans are valid only for the mode in which they were made.
        String mode = wanted.getOrDefault(Modes.MODE, "") + wanted.getOrDefault(Modes.RANGE, "");
        if (!mode.equals(plannedFor)) {
            others.add("DISCARD PLANS");
        }
        if (isLocal) {
            setLocally.addAll(names);
            setLocally.add(Modes.MODE);
        }
        forget(names);
        run(ofNode); // First, because the read level decides whether the others need a leader.
        run(others);
        plannedFor = mode;
        current = wanted;
        outside = isLocal ? outside : wanted;
    }

    private Set<String> differences(Map<String, String> wanted) {
        Set<String> names = new TreeSet<>(wanted.keySet());
        names.addAll(current.keySet());
        names.removeIf(name -> Objects.equals(wanted.get(name), current.get(name)));
        return names;
    }

    /** For a LOCK in a transaction. Unlike set_config and DISCARD PLANS, SET takes no snapshot. The next {@link #apply} does the rest. */
    public void applyWithoutSnapshot(Map<String, String> wanted) throws IOException {
        Set<String> names = differences(wanted);
        setLocally.addAll(names);
        forget(names);
        for (String name : names) {
            String quoted = '"' + name.replace("\"", "\"\"").replace(".", "\".\"") + '"';
            session.execute("SET LOCAL " + quoted + " TO " + argumentsOfSet(name, wanted.get(name)));
        }
    }

    private static String argumentsOfSet(String name, @Nullable String value) {
        if (value == null) {
            return "DEFAULT";
        }
        if (!LISTS.contains(name) || value.isBlank()) {
            return Sql.literal(value);
        }
        return ELEMENT.matcher(value)
                .results()
                .map(element -> Sql.literal(nameOf(element.group())))
                .collect(Collectors.joining(", "));
    }

    private static String nameOf(String identifier) {
        return identifier.startsWith("\"")
                ? identifier.substring(1, identifier.length() - 1).replace("\"\"", "\"")
                : CAPITALS.matcher(identifier).replaceAll(found -> found.group().toLowerCase(Locale.ROOT));
    }

    private void run(List<String> statements) throws IOException {
        if (!statements.isEmpty()) {
            session.execute(String.join("; ", statements));
        }
    }

    /** The session has begun the savepoint with this number, from 0. */
    public void savepoint(int index) {
        atSavepoints.subList(index, atSavepoints.size()).clear();
        atSavepoints.add(current);
    }

    /** It has rolled back to that savepoint. Its plans may still be those of a later mode. */
    public void rolledBack(int index) {
        current = atSavepoints.get(index);
        if (!setLocally.isEmpty()) {
            forget(List.of(Modes.MODE));
        }
    }

    /**
     * Code in the session has changed the values of some settings.
     *
     * @param lasting those that it may have set for the session, even to the value that they had
     */
    public void changedByCode(Set<String> changed, Set<String> lasting) {
        forget(changed);
        if (session.status() != 'I') {
            setLocally.addAll(changed);
            lasting.stream()
                    .filter(setLocally::contains)
                    .forEach(name -> outside = SessionParameters.with(outside, name, UNKNOWN));
        }
    }

    /**
     * The session itself has run the client's SET of these settings, or its RESET ALL, which also resets those of the router. A custom setting
     * stays defined after a rollback, which must not count as a change.
     */
    public void changedByClient(Set<String> names) {
        Set<String> own = new HashSet<>(current.keySet());
        own.addAll(outside.keySet());
        own.removeIf(SettingChanges::isCopied);
        changedByCode(own, own);
        for (String name : names) {
            if (name.contains(".") && !outside.containsKey(name)) {
                outside = SessionParameters.with(outside, name, "");
                atSavepoints.replaceAll(
                        saved -> saved.containsKey(name) ? saved : SessionParameters.with(saved, name, ""));
                setLocally.add(name);
            }
        }
    }

    /** These settings may have any value after the open transaction. */
    public void forgetAfterTransaction(Set<String> names) {
        setLocally.addAll(names);
        names.forEach(name -> outside = SessionParameters.with(outside, name, UNKNOWN));
    }

    /** These settings may have any value now. */
    public void forget(Collection<String> names) {
        if (!names.isEmpty()) {
            var rest = new HashMap<>(current);
            names.forEach(name -> rest.put(name, UNKNOWN));
            current = rest;
            outside = session.status() == 'I' ? rest : outside;
        }
    }
}
