package io.omnisql.postgres.server;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jboss.logging.Logger;

/**
 * Keeps the settings of a standby that size its shared memory at least as high as the primary's. PostgreSQL does not replay otherwise.
 * So nodes can get new values in any order. Used by the thread that controls PostgreSQL.
 */
final class StandbyLimits {
    private static final Logger LOG = Logger.getLogger(StandbyLimits.class);

    private final Map<String, String> configured;

    /** Values never sink here, because a standby that starts again replays older changes of the primary's values again. */
    private final Map<String, String> raised = new HashMap<>();

    private boolean applies;

    StandbyLimits(Map<String, String> configured) {
        this.configured = Map.copyOf(configured);
    }

    /** Returns the settings with which a standby on these data must override the configured ones. */
    Map<String, String> raiseTo(ControlFile control) {
        applies = true;
        control.limits().forEach((name, needed) -> {
            if (needed > value(name)) {
                LOG.warnf(
                        "A parameter is lower than on the primary, the standby uses the primary's value: name=%s configured=%s used=%d",
                        name, configured.get(name), needed);
                raised.put(name, needed.toString());
            }
        });
        return raised();
    }

    /** The last result of {@link #raiseTo}. */
    Map<String, String> raised() {
        return Map.copyOf(raised);
    }

    /** PostgreSQL starts as a primary, with the configured values. */
    void release() {
        applies = false;
    }

    /** Throws {@link IOException} if the standby has replayed a value that is higher than its own. */
    void check(DataFolder files) throws IOException {
        if (applies) {
            for (Map.Entry<String, Integer> limit : files.control().limits().entrySet()) {
                if (limit.getValue() > value(limit.getKey())) {
                    throw new IOException("The primary has raised " + limit.getKey() + " to " + limit.getValue()
                            + ", so the standby must restart");
                }
            }
        }
    }

    private int value(String name) {
        return Integer.parseInt(raised.getOrDefault(name, Objects.requireNonNull(configured.get(name), name)));
    }
}
