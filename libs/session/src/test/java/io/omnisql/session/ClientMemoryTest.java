package io.omnisql.session;

import static io.omnisql.session.SessionFixture.FOLLOWER;
import static io.omnisql.session.SessionFixture.LEADER;
import static io.omnisql.session.SessionFixture.until;
import static io.omnisql.session.WireClient.EXECUTE;
import static io.omnisql.session.WireClient.SYNC;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.session.ClientMessage.Parse;
import io.omnisql.session.memory.MemoryBudget;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients that send much, keep much or read nothing, at nodes with a small budget. */
@Timeout(60)
class ClientMemoryTest {
    private static final int BUDGET_BYTES = 8 << 20;

    @AutoClose
    static SessionFixture fixture;

    @BeforeAll
    static void start() throws IOException, SQLException {
        fixture = new SessionFixture(
                "CREATE TABLE t (v text)", postgres -> ScriptedCluster.withMemory(postgres, BUDGET_BYTES));
    }

    @AfterEach
    void checkThatAllMemoryComesBack() throws IOException, SQLException {
        fixture.reset();
        until(() -> used(LEADER) + used(FOLLOWER) < 256 << 10); // The stored code stays.
    }

    private static long used(int node) {
        return fixture.cluster.server(node).memory().used();
    }

    private static CompletableFuture<Void> inBackground(Runnable sender) {
        return CompletableFuture.runAsync(sender, task -> Thread.ofVirtual().start(task));
    }

    @Test
    void requestsBeyondTheBudgetWaitAndStayWhole() throws Exception {
        WireClient holder = fixture.open();
        holder.run("BEGIN", "LOCK t");
        List<WireClient> clients = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            clients.add(fixture.open());
        }
        long watches = fixture.cluster.watches.get();
        String insert = "INSERT INTO t VALUES ('" + "x".repeat(600_000) + "')";

        for (WireClient client : clients) {
            var _ = inBackground(() -> client.start(insert));
        }
        fixture.awaitBlocked(3);
        assertThat(holder.value("SELECT length('" + "x".repeat(100_000) + "')")).isEqualTo("100000");
        assertThat(fixture.open().value("SELECT 1")).isEqualTo("1");
        holder.run("ROLLBACK");

        for (WireClient client : clients) {
            assertThat(client.answer()).isEqualTo("C[INSERT 0 1] Z[I]");
            assertThat(client.value("SHOW omnisql.pinned")).isEqualTo("no");
        }
        assertThat(fixture.cluster.watches.get() - watches).isEqualTo(clients.size());
    }

    @Test
    void requestThatFindsNoMemoryInTimeIsStreamed() throws IOException {
        try (MemoryBudget.Account other =
                fixture.cluster.server(FOLLOWER).memory().open()) {
            assertThat(other.tryReserve(5 << 20)).isTrue();

            assertThat(fixture.open("omnisql.timeout=300ms").value("SELECT length('" + "x".repeat(600_000) + "')"))
                    .isEqualTo("600000");
        }
    }

    @Test
    void sessionWithTheLargestSettingsEndsAndTheOthersGoOn() throws IOException {
        WireClient largest = fixture.open();
        largest.run("SELECT length(set_config('app.ids', repeat('x', 3500000), false))");
        List<WireClient> others = List.of(fixture.open(), fixture.open(), fixture.open());

        others.forEach(client -> client.run("SELECT length(set_config('app.ids', repeat('x', 1700000), false))"));

        assertThat(largest.answer()).startsWith("E[53200").endsWith("closed");
        assertThat(others)
                .allSatisfy(client -> assertThat(client.value("SELECT length(current_setting('app.ids'))"))
                        .isEqualTo("1700000"));
    }

    @Test
    void finishedUnnamedStatementsKeepNobodyFromPreparing() throws IOException {
        List<WireClient> clients = List.of(fixture.open(), fixture.open(), fixture.open());
        clients.forEach(client -> assertThat(client.prepared("SELECT length('" + "x".repeat(1_100_000) + "')"))
                .contains("D[1100000]"));

        for (WireClient client : List.of(clients.getFirst(), fixture.open())) {
            assertThat(client.exchange(new Parse("s", "SELECT 1", List.of()), SYNC))
                    .isEqualTo("1 Z[I]");
        }
    }

    @Test
    void pipelineDoesNotEscapeTheLimitOfPreparedStatements() throws IOException {
        WireClient client = fixture.open();
        var _ = inBackground(() -> {
            for (int i = 0; i < 20_000; i++) {
                client.send(new Parse("s" + i, "SELECT '" + "x".repeat(2_000) + "'", List.of()));
            }
            client.send(SYNC);
        });

        assertThat(client.answerUpTo("EZ")).contains("E[53200");
    }

    @Test
    void clientThatNeverReadsIsOnlyPaused() throws IOException {
        WireClient client = fixture.open();
        Buffer request = new Parse("", "SELECT repeat($1, 3)", List.of())
                .encode()
                .appendBuffer(WireClient.bind("", "x".repeat(100_000)).encode())
                .appendBuffer(EXECUTE.encode())
                .appendBuffer(SYNC.encode());
        var sent = inBackground(() -> {
            for (int i = 0; i < 300; i++) {
                client.send(request);
            }
        });

        until(() -> !fixture.direct(
                        "SELECT 1 FROM pg_stat_activity WHERE query LIKE 'SELECT repeat%' AND state_change < now() - interval '0.3s'")
                .isEmpty());
        assertThat(used(FOLLOWER) + used(LEADER)).isLessThan(1 << 20);

        for (int i = 0; i < 300; i++) {
            assertThat(client.answer()).endsWith("C[SELECT 1] Z[I]");
        }
        sent.join();
    }

    @Test
    void listenerThatHasFallenBehindGetsAllNotificationsAfterAQuery() throws Exception {
        WireClient listener = fixture.open();
        listener.run("LISTEN c");
        fixture.change("SELECT count(pg_notify('c', n || repeat('x', 7500))) FROM generate_series(1, 5000) n");
        until(() -> !fixture.direct("SELECT 1 FROM pg_stat_activity WHERE wait_event = 'ClientWrite'")
                .isEmpty());

        listener.start("SELECT 1");

        int notifications = 0;
        for (Buffer message = listener.next();
                message != null && message.getByte(0) != 'Z';
                message = listener.next()) {
            notifications += message.getByte(0) == 'A' ? 1 : 0;
        }
        assertThat(notifications).isEqualTo(5_000);
        assertThat(listener.value("SELECT 2")).isEqualTo("2");
    }
}
