package io.omnisql.client.connection;

import java.util.Locale;

/** The consistency level of a read, weakest first. */
public enum ReadLevel {
    /** The connected node's own state, possibly stale. */
    LOCAL,
    /** The leader's state, under its lease. It is never stale while the clocks of the members run at about the same rate. */
    LEADER,
    /** The read sees every write that was acknowledged before the read began. */
    LINEARIZABLE;

    /** The value of the setting {@code omnisql.read_level}. */
    public String settingValue() {
        return name().toLowerCase(Locale.ROOT);
    }
}
