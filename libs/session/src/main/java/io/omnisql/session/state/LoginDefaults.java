package io.omnisql.session.state;

import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.session.pool.RoleFacts.Default;
import io.omnisql.session.server.SessionProbe;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What ALTER ROLE and ALTER DATABASE had set when a session began. In PostgreSQL a later change leaves the session alone, so its later
 * backends get startup parameters that undo the change. RESET returns to those too.
 *
 * @param settings by names in lower case
 */
public record LoginDefaults(Map<String, Default> settings) {
    public static final SqlError CHANGED = SqlError.withHint(
            SqlState.ADMIN_SHUTDOWN,
            "terminating connection: the settings of this session's role or database have changed, and a new backend cannot have the former ones",
            "Connect again.");

    /** PostgreSQL takes 10,000 bytes in a startup packet. */
    private static final int CHARS_MAX = 4_000;

    /**
     * The startup parameters that give a backend with these defaults those of the login. Empty if there are none, because a setting needs
     * privileges, or a custom one would become defined.
     *
     * @param fixed the settings that the session's startup parameters have anyway, in lower case
     */
    public Optional<Map<String, String>> parametersFor(Map<String, Default> now, Set<String> fixed) {
        Map<String, String> parameters = new HashMap<>();
        Set<String> names = new HashSet<>(settings.keySet());
        names.addAll(now.keySet());
        names.removeAll(fixed);
        for (String name : names) {
            Default former = settings.get(name);
            Default later = now.get(name);
            if (former != null && later != null && former.value().equals(later.value())) {
                continue;
            }
            String value = former != null
                    ? (former.isSettable() ? former.value() : null)
                    : later == null ? null : later.replaced();
            if (value == null) {
                return Optional.empty();
            }
            // Targets ends a session that would become read-only.
            if (!name.equals(SessionProbe.READ_ONLY)) {
                parameters.put(name, value);
            }
        }
        return parameters.toString().length() > CHARS_MAX ? Optional.empty() : Optional.of(Map.copyOf(parameters));
    }
}
