package io.omnisql.postgres.login;

import java.util.Locale;
import java.util.Optional;

/** How recent the data of a read must be. This is OmniSQL's read level, not PostgreSQL's isolation level. */
public enum ReadLevel {
    /** This node's state, possibly stale; no coordination. */
    LOCAL,
    /** The leader's state. Its lease keeps a deposed leader from answering. */
    LEADER,
    /** Sees every write that was acknowledged before the read began, from any node. */
    LINEARIZABLE;

    /** Parses the name of a level in any letter case. Empty when there is no such level. */
    public static Optional<ReadLevel> parse(String name) {
        for (ReadLevel level : values()) {
            if (level.name().equalsIgnoreCase(name.strip())) {
                return Optional.of(level);
            }
        }
        return Optional.empty();
    }

    /** The name in lower case, as in settings and requests. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
