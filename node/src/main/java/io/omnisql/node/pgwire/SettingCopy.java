package io.omnisql.node.pgwire;

import io.omnisql.node.sql.Literals;
import io.omnisql.node.sql.SessionSettings;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Copies settings between a client's session on its node and the one on the leader. Both must be idle. */
final class SettingCopy {
    /** The settings that functions in the database change. */
    private static final String IN_FUNCTIONS = "SELECT DISTINCT pg_catalog.lower(found.name[1])"
            + " FROM pg_catalog.pg_proc p JOIN pg_catalog.pg_namespace n ON n.oid OPERATOR(pg_catalog.=) p.pronamespace,"
            + " pg_catalog.regexp_matches(CASE WHEN p.prosqlbody IS NULL THEN p.prosrc"
            + " ELSE pg_catalog.pg_get_function_sqlbody(p.oid) END,"
            + " $$(?:set_config\\s*\\(\\s*'|\\mset\\s+(?:session\\s+)?(?!local\\M))([[:alnum:]_.]+)$$, 'gi') AS found (name)"
            + " WHERE p.oid OPERATOR(pg_catalog.>=) 16384"
            + " AND n.nspname OPERATOR(pg_catalog.!~) '^(omnisql|pg_catalog|information_schema)$' LIMIT "
            + ChangedSettings.NAMES_MAX;

    /** A SET that failed may have named any setting. pg_settings lacks the role, custom settings, and those that the client may not read. */
    private static final String IS_SETTABLE = "n OPERATOR(pg_catalog.~) '^role$|[.]'"
            + " AND 'NO_SHOW_ALL' OPERATOR(pg_catalog.=) ANY (pg_catalog.pg_settings_get_flags(n))"
            + " OR EXISTS (SELECT FROM pg_catalog.pg_settings s WHERE pg_catalog.lower(s.name) OPERATOR(pg_catalog.=) n"
            + " AND s.context OPERATOR(pg_catalog.=) 'user')";

    private SettingCopy() {}

    static Future<Void> toLeader(PgSession session, BackendLink leader, ChangedSettings changed) {
        return read(session.backend(), changed).compose(values -> set(leader, values, true));
    }

    static Future<Void> fromLeader(BackendLink leader, PgSession session, ChangedSettings changed) {
        // This node may not have applied the creation of a role yet that a setting names.
        return read(leader, changed)
                .compose(values -> set(session.backend(), values, false)
                        .recover(failure ->
                                session.router().catchUp().compose(ignored -> set(session.backend(), values, false))));
    }

    private static Future<List<List<String>>> read(BackendLink from, ChangedSettings changed) {
        Future<List<List<String>>> found =
                changed.mayHaveMore() ? HiddenQuery.ask(from, IN_FUNCTIONS) : Future.succeededFuture(List.of());
        return found.map(rows -> names(changed, rows))
                .compose(names -> names.isEmpty()
                        ? Future.succeededFuture(List.<List<String>>of())
                        : HiddenQuery.ask(from, values(names)));
    }

    private static List<String> names(ChangedSettings changed, List<List<String>> inFunctions) {
        return Stream.concat(
                        changed.names().stream(),
                        inFunctions.stream().map(List::getFirst).filter(SessionSettings::isClients))
                .distinct()
                .toList();
    }

    private static String values(List<String> names) {
        return names.stream()
                .map(Literals::quote)
                .collect(Collectors.joining(
                        ",",
                        "SELECT n, pg_catalog.current_setting(n, true) FROM pg_catalog.unnest(ARRAY[",
                        "]::pg_catalog.text[]) AS n WHERE " + IS_SETTABLE
                                + " ORDER BY n OPERATOR(pg_catalog.=) 'role'")); // Other settings may need the
        // login role's rights.
    }

    /** @param toNode whether {@code to} is a session of a node, which accepts omnisql settings by SET only */
    private static Future<Void> set(BackendLink to, List<List<String>> values, boolean toNode) {
        List<String> calls = new ArrayList<>();
        List<Future<?>> all = new ArrayList<>();
        for (List<String> value : values) {
            String name = value.get(0);
            String text = Literals.quote(value.get(1));
            if (!toNode || !name.startsWith(ClientSettings.PREFIX)) {
                calls.add("pg_catalog.set_config(" + Literals.quote(name) + "," + text + ",false)");
            } else if (ClientSettings.NAMES.contains(name.substring(ClientSettings.PREFIX.length()))) {
                all.add(HiddenQuery.ask(to, value.get(1).isEmpty() ? "RESET " + name : "SET " + name + " = " + text));
            }
        }
        if (!calls.isEmpty()) {
            all.add(HiddenQuery.ask(to, "SELECT " + String.join(",", calls)));
        }
        return Future.join(all).mapEmpty();
    }
}
