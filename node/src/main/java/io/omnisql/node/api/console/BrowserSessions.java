package io.omnisql.node.api.console;

import io.omnisql.base.hba.RoleRules;
import io.omnisql.node.api.http.Login;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** The sessions of this node's console. Beyond a limit, a new one displaces the one that was unused for the longest time. Thread-safe. */
final class BrowserSessions {
    static final int SESSIONS_MAX = 1_024;
    /** Keeps one role from displacing the sessions of the others. */
    static final int OF_ONE_ROLE_MAX = 32;

    /** The most recently used session is the last. */
    private final SequencedMap<String, BrowserSession> byId = new LinkedHashMap<>();

    synchronized BrowserSession open(Login login, RoleRules rules, long nowNanos) {
        byId.values().removeIf(session -> session.isOver(nowNanos));
        List<BrowserSession> ofRole = byId.values().stream()
                .filter(session -> session.login().role().equals(login.role()))
                .toList();
        if (ofRole.size() >= OF_ONE_ROLE_MAX) {
            close(ofRole.getFirst());
        } else if (byId.size() >= SESSIONS_MAX) {
            close(byId.sequencedValues().getFirst());
        }
        var session = new BrowserSession(login, rules, nowNanos);
        byId.put(session.id(), session);
        return session;
    }

    /** The session with these secrets, unless it is over. This counts as a use. */
    synchronized Optional<BrowserSession> use(@Nullable String id, String key, long nowNanos) {
        BrowserSession session = id == null ? null : byId.get(id);
        if (session == null || !session.hasKey(key) || session.isOver(nowNanos)) {
            return Optional.empty();
        }
        session.use(nowNanos);
        byId.putLast(session.id(), session);
        return Optional.of(session);
    }

    synchronized void close(BrowserSession session) {
        session.end();
        byId.remove(session.id());
    }
}
