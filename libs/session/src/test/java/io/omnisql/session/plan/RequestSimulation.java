package io.omnisql.session.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.session.plan.ModelDatabase.Action;
import io.omnisql.session.plan.ModelDatabase.Command;
import io.omnisql.session.plan.SimulatedSession.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A random client behaves like a driver, which ignores the answers to BEGIN, SET and its own cleanups. Whatever fails, it sees what one PostgreSQL
 * could have done.
 */
public final class RequestSimulation {
    private static final int TRANSACTIONS = 150;
    private static final List<Command> ALONE = Arrays.stream(Command.values())
            .filter(type -> type.compareTo(Command.CALL) <= 0)
            .toList();
    private static final List<Command> IN_BLOCK =
            List.of(Command.INSERT, Command.WRITING_QUERY, Command.READ, Command.PIPELINE, Command.CLEANUP);

    /** After these a client must find out by itself. */
    private static final Set<String> UNKNOWN = Set.of(
            SqlState.STATEMENT_COMPLETION_UNKNOWN,
            SqlState.ADMIN_SHUTDOWN,
            SqlState.CRASH_SHUTDOWN,
            SqlState.CONNECTION_FAILURE);

    private final ModelDatabase database = new ModelDatabase();
    private final Random random;
    private final int faultPercent;
    private final List<String> trace = new ArrayList<>();
    final Set<String> errors = new HashSet<>();
    final Set<String> seenSteps = new HashSet<>();
    private @Nullable SimulatedSession session;
    private char status = 'I';
    private int tenant;
    private int lastNumber;

    RequestSimulation(Random random, int faultPercent) {
        this.random = random;
        this.faultPercent = faultPercent;
    }

    /** The broken rule; empty if there is none. */
    public static String violation(long seed) {
        var simulation = ofSeed(seed);
        try {
            simulation.run();
            return "";
        } catch (AssertionError violation) {
            return violation.getMessage() + " after " + simulation.trace;
        }
    }

    static RequestSimulation ofSeed(long seed) {
        return new RequestSimulation(new Random(seed), 2 + Math.floorMod(seed, 40));
    }

    void run() {
        for (int i = 0; i < TRANSACTIONS; i++) {
            trace.clear();
            if (session == null) {
                session = new SimulatedSession(database, random, faultPercent, seenSteps);
                status = 'I';
                tenant = 0;
            }
            if (random.nextInt(5) == 0) {
                tenant = ++lastNumber;
                Reply _ = send(new Action(Command.SET, tenant), Duration.ZERO);
            }
            if (random.nextBoolean()) {
                autocommit();
            } else {
                block();
            }
        }
    }

    private void autocommit() {
        var action = new Action(ALONE.get(random.nextInt(ALONE.size())), ++lastNumber);
        Reply reply = send(action, Duration.ZERO);
        checkOutcome(action.type().writes() ? List.of(action.number()) : List.of(), reply);
    }

    private void block() {
        Reply _ = send(new Action(Command.BEGIN, 0), Duration.ZERO);
        List<Integer> writes = new ArrayList<>();
        Duration age = Duration.ZERO;
        boolean isExpired = false;
        for (int left = random.nextInt(5); left >= 0; left--) {
            var action = new Action(
                    left == 0 ? Command.COMMIT : IN_BLOCK.get(random.nextInt(IN_BLOCK.size())), ++lastNumber);
            Duration pause = Duration.ofSeconds(random.nextInt(4) == 0 ? random.nextInt(14) : 0);
            age = age.plus(pause);
            isExpired |= pause.compareTo(SimulatedSession.LIMITS.idle()) >= 0
                    || age.compareTo(SimulatedSession.LIMITS.transaction()) >= 0;
            Reply reply = send(action, pause);
            if (action.type().writes()) {
                writes.add(action.number());
            }
            if (action.type() == Command.COMMIT) {
                checkOutcome(writes, reply);
            } else if (reply.error() != null && action.type() != Command.CLEANUP) {
                Reply _ = send(new Action(Command.ROLLBACK, 0), Duration.ZERO);
                assertThat(writes)
                        .as("writes of a block that was rolled back")
                        .allMatch(write -> database.commits(write) == 0);
                return;
            }
        }
        if (isExpired) {
            assertThat(writes)
                    .as("writes of a block beyond its time limit")
                    .allMatch(write -> database.commits(write) == 0);
        }
    }

    private void checkOutcome(List<Integer> writes, Reply reply) {
        List<Integer> commits =
                writes.stream().map(database::commits).distinct().toList();
        String error = reply.error();
        assertThat(commits).as("a transaction commits as a whole").hasSizeLessThanOrEqualTo(1);
        assertThat(commits)
                .as("commits of a transaction")
                .isSubsetOf(error == null ? Set.of(1) : UNKNOWN.contains(error) ? Set.of(0, 1) : Set.of(0));
        assertThat(writes)
                .as("writes under the client's settings")
                .allMatch(write -> database.commits(write) == 0 || database.tenant(write) == tenant);
    }

    private Reply send(Action action, Duration pause) {
        if (session == null) {
            return new Reply(SqlState.CONNECTION_FAILURE, '\0');
        }
        Reply reply = session.ask(action, pause);
        trace.add(action.type() + " " + reply);
        assertThat(reply.error())
                .as("the error of a client that may write")
                .isNotEqualTo(SqlState.READ_ONLY_SQL_TRANSACTION);
        if (reply.error() != null) {
            errors.add(reply.error());
        }
        if (reply.status() == 0) {
            session = null;
        } else {
            assertThat(reply.status())
                    .as("the status of one PostgreSQL")
                    .isEqualTo(statusAfter(action.type(), reply.error() != null));
            status = reply.status();
        }
        return reply;
    }

    private char statusAfter(Command type, boolean hasFailed) {
        return switch (type) {
            case COMMIT, ROLLBACK -> 'I';
            case BEGIN -> 'T';
            default -> hasFailed && status == 'T' ? 'E' : status;
        };
    }
}
