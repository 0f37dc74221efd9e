package io.omnisql.router.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.router.GroupRelay.Loss;
import io.omnisql.router.PlainGroups;
import io.omnisql.router.wire.Backend;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A transaction inserts a row in group 1, which is its home, and one in group 2. */
@Timeout(120)
class TwoPhaseCommitTest {
    private static final String PREPARED = "SELECT gid FROM pg_prepared_xacts";

    @AutoClose
    static PlainGroups groups;

    private static int lastId;

    private final List<Backend> sessions = new ArrayList<>();

    @BeforeAll
    static void start() throws IOException {
        groups = PlainGroups.start();
        var _ = groups.createTable("item");
    }

    @AfterEach
    void closeSessions() {
        sessions.forEach(Backend::close);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            1, INSERT INTO omnisql.decision, REQUEST, 40001,     0
            2, PREPARE TRANSACTION,          REQUEST, 40001,     0
            2, PREPARE TRANSACTION,          ANSWER,  40001,     0
            1, COMMIT,                       REQUEST, 40001,     0
            1, COMMIT,                       ANSWER,  committed, 2
            2, COMMIT PREPARED,              REQUEST, committed, 2
            2, COMMIT PREPARED,              ANSWER,  committed, 2
            """)
    void clientLearnsTheOutcomeOfBothGroupsWhereverAConnectionBreaks(
            int group, String statement, Loss loss, String answer, int rows) throws IOException {
        int id = ++lastId;
        List<Participant> writers = List.of(insert(1, id), insert(2, id));
        var broken = groups.relay(group).breakAt(statement, loss);

        assertThat(commit(writers)).isEqualTo(answer);

        assertThat(broken).isCompleted();
        assertThat(rows(id)).as("when the client has its answer").isEqualTo(rows);
        resolveUntilPrepared();
        assertThat(rows(id)).as("after the resolver").isEqualTo(rows);
    }

    @Test
    void resolverFollowsTheHomeAndWaitsWhileThatIsOpen() throws IOException {
        int open = ++lastId;
        int committed = ++lastId;
        int rolledBack = ++lastId;
        Backend openHome = prepare(open);
        prepare(committed).execute("COMMIT");
        prepare(rolledBack).execute("ROLLBACK");
        var resolver = new Resolver(groups.catalog());

        resolveUntilPrepared(decision(open).preparedName(0));

        assertThat(List.of(rows(open), rows(committed), rows(rolledBack))).containsExactly(0, 2, 0);
        assertThat(List.of(resolver.needs(1), resolver.needs(2))).containsExactly(true, false);

        openHome.execute("COMMIT");
        resolveUntilPrepared();

        assertThat(rows(open)).isEqualTo(2);
        assertThat(resolver.needs(1)).isFalse();
    }

    private Participant insert(int group, int id) throws IOException {
        Participant part = groups.begin(group, "INSERT INTO item VALUES (" + key(group, id) + ")");
        sessions.add(part.session());
        return part;
    }

    private static int key(int group, int id) {
        return 100 * (group - 1) + id;
    }

    private static String commit(List<Participant> writers) {
        try {
            return TwoPhaseCommit.run(groups.catalog().groups(), writers) ? "committed" : "incomplete";
        } catch (SqlFailure e) {
            return e.error().sqlState();
        }
    }

    /** Does the first phase like a router that is then gone, and returns the home's session. The id is also the token. */
    private Backend prepare(int id) throws IOException {
        Backend home = insert(1, id).session();
        home.query(
                "INSERT INTO omnisql.decision (id, token) VALUES (sha256(int4send($1)), int4send($1))",
                Integer.toString(id));
        insert(2, id).session().execute("PREPARE TRANSACTION '" + decision(id).preparedName(0) + "'");
        return home;
    }

    private static Decision decision(int id) throws IOException {
        String hash = "SELECT encode(sha256(int4send(" + id + ")), 'hex')";
        return new Decision(1, groups.query(1, hash).getFirst());
    }

    private static void resolveUntilPrepared(String... remaining) {
        var resolver = new Resolver(groups.catalog());
        await().atMost(Duration.ofSeconds(20)).untilAsserted(() -> {
            resolver.resolve(2);
            assertThat(groups.query(2, PREPARED)).containsExactly(remaining);
        });
    }

    private static int rows(int id) throws IOException {
        String select = "SELECT id FROM item WHERE id = ";
        return groups.query(1, select + key(1, id)).size()
                + groups.query(2, select + key(2, id)).size();
    }
}
