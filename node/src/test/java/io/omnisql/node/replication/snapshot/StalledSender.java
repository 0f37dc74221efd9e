package io.omnisql.node.replication.snapshot;

import static org.awaitility.Awaitility.await;

import io.omnisql.postgres.client.PostgresSession;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Makes {@code DROP DATABASE} wait for a base backup whose receiver has stopped. */
public final class StalledSender {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String RUNNING = """
            SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'walsender' AND wait_event IS DISTINCT FROM 'ClientWrite'""";
    private static final List<String> DATABASES = List.of("first_dropped", "second_dropped");

    private StalledSender() {}

    /** Must precede the backup. */
    public static void createDatabases(PostgresSession session) throws IOException {
        for (String database : DATABASES) {
            session.execute("CREATE DATABASE " + database);
        }
    }

    /** The first drop may not wait: its signal wakes the sender, whose socket can have room for one more message. */
    public static void dropDatabases(PostgresSession session) throws IOException {
        for (String database : DATABASES) {
            session.deadline(TIMEOUT.multipliedBy(2));
            await().atMost(TIMEOUT).until(() -> session.single(RUNNING).equals("0"));
            session.execute("DROP DATABASE " + database);
        }
    }
}
