package io.omnisql.session.sharing;

import io.omnisql.session.server.Answer;
import io.omnisql.session.server.Target;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What a pool knows of the logins with one set of startup parameters. Event loop only. */
final class LastLogin {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    /**
     * A login that PostgreSQL has checked. While the catalog has that version, it would check and answer the next in the same way.
     *
     * @param reports the settings that it has reported
     * @param settings its answer to the question that each login asks
     */
    record Checked(
            SessionKind kind, long catalogVersion, Map<String, String> reports, Answer greeting, Answer settings) {
        boolean holdsAt(Target target) {
            return catalogVersion == target.catalogVersion() && reports.equals(target.reports());
        }
    }

    private final int frequentPerSecond;
    private @Nullable Checked checked;
    private long checkedNanos;
    private long secondNanos = System.nanoTime();
    private int inSecond;
    private int inLastSecond;

    LastLogin(int frequentPerSecond) {
        this.frequentPerSecond = frequentPerSecond;
    }

    /** Null after a second, because a reload of the configuration changes no catalog. */
    @Nullable
    Checked checked() {
        return System.nanoTime() - checkedNanos < SECOND ? checked : null;
    }

    /** Null also if a login of another kind has been checked since the pool was asked for a backend of this one. */
    @Nullable
    Checked checkedFor(@Nullable SessionKind kind) {
        Checked last = checked();
        return last != null && last.kind.equals(kind) ? last : null;
    }

    void set(@Nullable Checked login) {
        checked = login;
        checkedNanos = System.nanoTime();
    }

    void count() {
        advance();
        inSecond++;
    }

    /** Whether another login is likely to come in a moment. */
    boolean isFrequent() {
        advance();
        return Math.max(inSecond, inLastSecond) >= frequentPerSecond;
    }

    private void advance() {
        long passed = System.nanoTime() - secondNanos;
        if (passed >= SECOND) {
            inLastSecond = passed < 2 * SECOND ? inSecond : 0;
            inSecond = 0;
            secondNanos += passed;
        }
    }
}
