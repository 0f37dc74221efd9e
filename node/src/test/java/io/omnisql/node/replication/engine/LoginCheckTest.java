package io.omnisql.node.replication.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.postgres.client.PostgresError;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LoginCheckTest {
    private final AtomicLong clientLogins = new AtomicLong();
    private final AtomicInteger restarts = new AtomicInteger();

    /** The problems of twenty checks whose login fails in this way, while so many clients log in during each. */
    private List<String> problems(IOException failure, int clients) {
        LoginCheck.Login login = () -> {
            clientLogins.addAndGet(clients);
            throw failure;
        };
        var check = new LoginCheck(login, clientLogins::get, () -> true, restarts::incrementAndGet);
        return Stream.generate(() -> check.run(1))
                .limit(20)
                .flatMap(Optional::stream)
                .distinct()
                .toList();
    }

    @Test
    void queueOfLoginsThatAdvancesIsNoProblem() {
        assertThat(problems(new SocketTimeoutException(), 1)).isEmpty();
        assertThat(restarts).hasValue(0);
    }

    @Test
    void serverThatAdmitsNobodyIsReportedAndRestarted() {
        clientLogins.set(1_000);

        assertThat(problems(new SocketTimeoutException(), 0)).containsExactly("PostgreSQL does not answer");
        assertThat(restarts).hasValue(1);
    }

    @Test
    void patientCheckNeedsMoreFailures() {
        LoginCheck.Login silent = () -> {
            throw new SocketTimeoutException();
        };
        var check = new LoginCheck(silent, clientLogins::get, () -> true, restarts::incrementAndGet);

        assertThat(Stream.generate(() -> check.run(3)).limit(5)).allMatch(Optional::isEmpty);
        assertThat(check.run(3)).contains("PostgreSQL does not answer");
    }

    @Test
    void refusalCountsAlthoughClientsLogIn() {
        assertThat(problems(new PostgresError("57P03", "shutting down"), 1))
                .containsExactly("PostgreSQL refuses new sessions with SQLSTATE 57P03");
    }
}
