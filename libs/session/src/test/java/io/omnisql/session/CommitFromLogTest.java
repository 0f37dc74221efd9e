package io.omnisql.session;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.session.cluster.ReadGrant;
import io.omnisql.session.cluster.WatchedWrite.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A node that has lost its link to the leader acknowledges a commit from its log only when reads at the leader show it. */
@Timeout(60)
class CommitFromLogTest {
    private static final Duration MOMENT = Duration.ofMillis(200);
    private static final String COMMITTED = "C[COMMIT] Z[I]";

    @AutoClose
    static SessionFixture fixture;

    @BeforeAll
    static void start() throws IOException, SQLException {
        fixture = new SessionFixture("""
                CREATE TABLE gated (id int);
                CREATE FUNCTION gate() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_advisory_xact_lock_shared(1); RETURN NULL; END';
                CREATE CONSTRAINT TRIGGER at_commit AFTER INSERT ON gated INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION gate()""");
    }

    @AfterEach
    void reset() throws IOException, SQLException {
        fixture.cluster.isLeaderReachable = true;
        fixture.cluster.confirmation = completedFuture(new ReadGrant.Local(1));
        fixture.reset();
    }

    /** The log has the commit, but its backend has not finished. */
    private static WireClient committing(String... settings) throws IOException, SQLException {
        WireClient client = fixture.open(settings);
        client.run("BEGIN", "INSERT INTO gated VALUES (1)");
        fixture.direct("SELECT pg_advisory_lock(1)");
        client.start("COMMIT");
        fixture.awaitBlocked(1);
        fixture.cluster.outcome = completedFuture(new Outcome.Committed(ByteBuffer.allocate(0), 1));
        return client;
    }

    @Test
    void answerWaitsUntilTheLeaderShowsTheCommit() throws IOException, SQLException {
        WireClient client = committing("omnisql.timeout=10min");
        var shown = new CompletableFuture<ReadGrant>();
        fixture.cluster.confirmation = shown;
        fixture.cluster.isLeaderReachable = false;

        fixture.cluster.breakLinks();

        assertThat(client.isSilentFor(MOMENT)).as("without a link").isTrue();
        fixture.cluster.isLeaderReachable = true;
        assertThat(client.isSilentFor(MOMENT)).as("with a link").isTrue();
        shown.complete(new ReadGrant.Local(1));
        assertThat(client.answer()).isEqualTo(COMMITTED);
    }

    @Test
    void laterTermEndsTheWait() throws IOException, SQLException {
        WireClient client = committing("omnisql.timeout=10min");
        fixture.cluster.isLeaderReachable = false;
        fixture.cluster.breakLinks();
        fixture.cluster.endTerm();
        assertThat(client.isSilentFor(MOMENT)).isTrue();

        fixture.cluster.beginTerm();

        assertThat(client.answer()).isEqualTo(COMMITTED);
    }

    @Test
    void commitIsAcknowledgedIfNoLeaderAnswersInTime() throws IOException, SQLException {
        WireClient client = committing("omnisql.timeout=1s");
        fixture.cluster.isLeaderReachable = false;

        fixture.cluster.breakLinks();

        assertThat(client.answer()).isEqualTo(COMMITTED);
    }
}
