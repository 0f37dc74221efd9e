package io.omnisql.node.api.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.base.hba.HbaRules;
import io.omnisql.node.api.http.Login;
import java.util.Set;
import org.junit.jupiter.api.Test;

class BrowserSessionsTest {
    private static final long IDLE = BrowserSession.IDLE_MAX.toNanos();

    private final BrowserSessions sessions = new BrowserSessions();

    private BrowserSession open(String role) {
        return sessions.open(new Login(role, "verifier"), HbaRules.DEFAULT.forRole(role, Set.of()), 0);
    }

    private boolean works(BrowserSession session, long nowNanos) {
        return sessions.use(session.id(), session.key(), nowNanos).isPresent();
    }

    @Test
    void unusedSessionExpires() {
        assertThat(works(open("a"), IDLE + 1)).isFalse();
    }

    @Test
    void usedSessionExpiresAfterItsLifetime() {
        BrowserSession session = open("a");
        for (long now = 0; now <= BrowserSession.LIFETIME.toNanos(); now += IDLE) {
            assertThat(works(session, now)).isTrue();
        }
        assertThat(works(session, BrowserSession.LIFETIME.toNanos() + 1)).isFalse();
    }

    @Test
    void roleDisplacesOnlyItsOwnSessions() {
        BrowserSession other = open("other");
        BrowserSession first = open("a");
        for (int i = 0; i < BrowserSessions.SESSIONS_MAX; i++) {
            BrowserSession _ = open("a");
        }
        assertThat(works(first, 0)).isFalse();
        assertThat(works(other, 0)).isTrue();
    }

    @Test
    void numberOfSessionsIsBounded() {
        BrowserSession first = open("a");
        for (int i = 0; i < BrowserSessions.SESSIONS_MAX; i++) {
            BrowserSession _ = open("role" + i);
        }
        assertThat(works(first, 0)).isFalse();
    }
}
