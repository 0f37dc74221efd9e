package io.omnisql.client.connection;

import io.omnisql.client.connection.SessionSettings.LevelBy;
import io.omnisql.client.connection.SessionSettings.Reconnect;
import io.omnisql.client.connection.SessionSettings.WriteRetry;
import io.omnisql.testkit.PlainPostgres;
import java.time.Duration;
import java.util.List;

/** Settings of sessions for tests. */
public final class TestSessions {
    private TestSessions() {}

    /** Returns settings for sessions with this server. */
    public static SessionSettings with(PlainPostgres postgres) {
        return with(List.of(Target.parse(postgres.url())), WriteRetry.NEVER);
    }

    /** Returns settings for sessions with these targets and short timeouts. */
    public static SessionSettings with(List<Target> targets, WriteRetry retry) {
        return new SessionSettings(
                targets,
                Reconnect.NEXT,
                ReadLevel.LINEARIZABLE,
                Duration.ZERO,
                LevelBy.SET,
                Duration.ofSeconds(3),
                retry,
                Duration.ofSeconds(20));
    }
}
