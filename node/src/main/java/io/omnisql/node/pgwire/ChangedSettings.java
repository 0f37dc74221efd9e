package io.omnisql.node.pgwire;

import io.omnisql.node.sql.EffectClassifier;
import io.omnisql.node.sql.Literals;
import io.omnisql.node.sql.SessionSettings;
import io.omnisql.node.sql.Tokens;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The settings that a client has changed in one of its two PostgreSQL sessions, the one on its node and the one on the leader. {@link
 * SettingCopy} copies them to the other session before that is used. Event loop only.
 */
final class ChangedSettings {
    /** More names are not remembered: the client's connection must end then. */
    static final int NAMES_MAX = 1_000;

    private final SortedSet<String> names = new TreeSet<>();
    private boolean mayHaveMore;
    private boolean matterElsewhere;

    /**
     * A statement was executed.
     *
     * @param before all that the client has changed until now: RESET ALL and DISCARD ALL change these settings again
     */
    void executed(Tokens tokens, ChangedSettings before) {
        if (tokens.are(0, "reset", "all") || tokens.are(0, "discard", "all")) {
            addAll(before);
            return;
        }
        if (tokens.isAny(0, "set", "reset")) {
            add(named(tokens));
        }
        for (int i = tokens.find(0, "set_config"); i >= 0; i = tokens.find(i + 1, "set_config")) {
            add(SessionTraces.isLocal(tokens, i) ? null : Literals.value(tokens, i + 2));
        }
        matterElsewhere |= SessionTraces.changesUnknownSetting(tokens);
        mayHaveMore |= EffectClassifier.mayChangeSettingsUnseen(tokens);
    }

    /** The setting that SET or RESET names; null if its effect ends with the transaction or all sessions have the same value. */
    private static @Nullable String named(Tokens tokens) {
        int at = tokens.is(1, "session") ? 2 : 1;
        if (tokens.isAny(at, "local", "transaction", "constraints", "names", "all")) {
            return null;
        }
        if (tokens.is(at, "characteristics")) {
            return "default_transaction_isolation";
        }
        if (tokens.are(at, "time", "zone")) {
            return "timezone";
        }
        if (tokens.isAny(at, "schema", "xml")) {
            return tokens.is(at, "xml") ? "xmloption" : "search_path";
        }
        var name = new StringBuilder(String.valueOf(tokens.name(at)));
        for (int i = at + 1; tokens.isSymbol(i, "."); i += 2) {
            name.append('.').append(tokens.name(i + 1));
        }
        return name.toString();
    }

    /** The client's startup message has values for these settings. Both sessions get that message, so they need no copy. */
    void startedWith(List<String> settings) {
        matterElsewhere |= settings.stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .anyMatch(name -> SessionSettings.isClients(name) && !SessionSettings.isCarried(name));
    }

    private void add(@Nullable String name) {
        String folded = name == null ? "" : name.toLowerCase(Locale.ROOT);
        boolean isForOneWrite = folded.equals(ClientSettings.PREFIX + ClientSettings.IDEMPOTENCY_KEY);
        if (!folded.isEmpty() && !isForOneWrite && SessionSettings.isClients(folded)) {
            names.add(folded);
            matterElsewhere |= !SessionSettings.isCarried(folded);
        }
    }

    void addAll(ChangedSettings others) {
        names.addAll(others.names);
        mayHaveMore |= others.mayHaveMore;
        matterElsewhere |= others.matterElsewhere;
    }

    void clear() {
        names.clear();
        mayHaveMore = false;
        matterElsewhere = false;
    }

    boolean isEmpty() {
        return names.isEmpty() && !mayHaveMore;
    }

    boolean areTooMany() {
        return names.size() > NAMES_MAX;
    }

    List<String> names() {
        return List.copyOf(names);
    }

    /** Whether functions may have changed settings whose names are not known here. */
    boolean mayHaveMore() {
        return mayHaveMore;
    }

    /** Whether a session that only knows the client's role and {@link SessionSettings#VALUE_AFFECTING} may answer differently. */
    boolean matterElsewhere() {
        return mayHaveMore || matterElsewhere;
    }
}
