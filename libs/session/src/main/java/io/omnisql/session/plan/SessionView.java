package io.omnisql.session.plan;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.sql.Footprint;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a plan needs to know about the session.
 *
 * @param initial the settings to which RESET returns
 * @param last the site of the last request, while its PostgreSQL session is open
 * @param holder the site that has state which cannot be copied, such as temporary tables or held cursors
 * @param earlier what the statements of the open transaction have done so far, themselves or through stored code
 */
public record SessionView(
        ClientSettings settings,
        ClientSettings initial,
        @Nullable Site last,
        @Nullable Site holder,
        Set<Mode> modes,
        Footprint earlier) {
    /** A lasting property of a session. */
    public enum Mode {
        /** Transactions are READ ONLY by default. */
        READ_ONLY,
        SERIALIZABLE,
        /** Code with unknown effects pins the session. */
        PINNING,
        /** The session keeps its backend. */
        PINNED,
        /** It also ends with its server, because it has more than locks and channels. */
        BOUND,
        /** A standby could not finish one of its blocks. */
        BLOCKS_ON_PRIMARY,
        /** A commit may return before it is decided. */
        ASYNCHRONOUS_COMMIT,
        /** A RESET may change synchronous_commit. */
        OWN_COMMIT_MODE
    }

    boolean has(Mode mode) {
        return modes.contains(mode);
    }
}
