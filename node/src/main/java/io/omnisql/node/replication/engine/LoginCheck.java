package io.omnisql.node.replication.engine;

import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.server.PostgresServer;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Proves that a new session can log in to this node's PostgreSQL. For one thread, which calls it once a second. */
final class LoginCheck {
    private static final Duration ANSWER_MAX = Duration.ofSeconds(3);

    /** A login starts a process, so after a success so many calls do without one. */
    private static final int CALLS_WITHOUT_LOGIN = 4;

    /** One failure is normal on a busy machine. */
    private static final int FAILURES_MAX = 2;

    private static final int FAILURES_BEFORE_RESTART = 15;

    /** Clients have used up the connections or the lock table. They would do the same to the next leader. */
    private static final Set<String> EXHAUSTED = Set.of("53300", "53200");

    private final Login login;
    private final LongSupplier clientLogins;
    private final BooleanSupplier mustAnswer;
    private final Runnable restart;
    private long clientLoginsSeen;
    private int callsUntilLogin;
    private int failures;

    /** One login of the node itself. */
    interface Login {
        void attempt() throws IOException;
    }

    LoginCheck(PostgresServer server, LocalDatabase database) {
        this(
                () -> server.session(ANSWER_MAX).close(),
                () -> server.log().clients().registrations(),
                database::hasAcceptedSessions,
                database::reportHung);
    }

    /** @param clientLogins counts the logins of clients that PostgreSQL has completed */
    LoginCheck(Login login, LongSupplier clientLogins, BooleanSupplier mustAnswer, Runnable restart) {
        this.login = login;
        this.clientLogins = clientLogins;
        this.mustAnswer = mustAnswer;
        this.restart = restart;
    }

    /**
     * Returns the problem if logins fail repeatedly. If they keep failing, it has PostgreSQL restarted.
     *
     * @param patience multiplies the number of failures that make a problem
     */
    Optional<String> run(int patience) {
        if (callsUntilLogin > 0) {
            callsUntilLogin--;
            return Optional.empty();
        }
        Optional<String> failure = mustAnswer.getAsBoolean() ? logIn() : Optional.empty();
        if (failure.isEmpty() || !mustAnswer.getAsBoolean()) {
            failures = 0;
            callsUntilLogin = CALLS_WITHOUT_LOGIN;
            return Optional.empty();
        }
        if (++failures % FAILURES_BEFORE_RESTART == 0) {
            restart.run();
        }
        return failures >= patience * FAILURES_MAX ? failure : Optional.empty();
    }

    private Optional<String> logIn() {
        if (failures == 0) {
            clientLoginsSeen = clientLogins.getAsLong();
        }
        try {
            login.attempt();
            return Optional.empty();
        } catch (PostgresError refusal) {
            return EXHAUSTED.contains(refusal.sqlState())
                    ? Optional.empty()
                    : Optional.of("PostgreSQL refuses new sessions with SQLSTATE " + refusal.sqlState());
        } catch (IOException silence) {
            // The login may only have waited behind those of clients, which would queue at the next leader too.
            return clientLogins.getAsLong() == clientLoginsSeen
                    ? Optional.of("PostgreSQL does not answer")
                    : Optional.empty();
        }
    }
}
