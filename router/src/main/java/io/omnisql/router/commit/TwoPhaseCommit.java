package io.omnisql.router.commit;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.ongres.scram.common.ScramFunctions;
import com.ongres.scram.common.ScramMechanism;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.router.catalog.Groups;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Deadline;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jboss.logging.Logger;

/**
 * Commits the transactions of several sessions, all or none. The first is the home: it inserts the decision, the others are prepared,
 * and then the home's own commit decides.
 */
public final class TwoPhaseCommit {
    private static final Logger LOG = Logger.getLogger(TwoPhaseCommit.class);
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final int TOKEN_BYTES = 16;

    /** The timeout frees the prepared participants of a router that is cut off. */
    private static final String DECIDE = """
            INSERT INTO omnisql.decision (id, token) VALUES (pg_catalog.decode($1, 'hex'), pg_catalog.decode($2, 'hex'))
            RETURNING pg_catalog.set_config('idle_in_transaction_session_timeout', '30s', true)""";

    private final Groups groups;
    private final Backend home;
    private final List<Participant> others;
    private final String token;
    private final Decision decision;

    private TwoPhaseCommit(Groups groups, List<Participant> writers) {
        var secret = new byte[TOKEN_BYTES];
        RANDOM.nextBytes(secret);
        this.groups = groups;
        this.home = writers.getFirst().session();
        this.others = writers.subList(1, writers.size());
        this.token = HexFormat.of().formatHex(secret);
        this.decision = new Decision(
                writers.getFirst().group(),
                HexFormat.of().formatHex(ScramFunctions.hash(ScramMechanism.SCRAM_SHA_256, secret)));
    }

    /**
     * Afterwards no session is in a transaction. Throws {@link SqlFailure}: 40003 if the outcome is unknown, otherwise all are rolled back.
     *
     * @return false if it is committed, but a group that does not answer shows that only later
     */
    @CanIgnoreReturnValue
    public static boolean run(Groups groups, List<Participant> writers) {
        if (writers.size() == 1) {
            commit(writers.getFirst().session());
        }
        return writers.size() <= 1 || new TwoPhaseCommit(groups, writers).run();
    }

    private boolean run() {
        try {
            prepare();
        } catch (SqlFailure e) {
            home.rollBack();
            others.forEach(other -> other.session().rollBack());
            boolean _ = complete(false, Deadline.after(Duration.ZERO));
            throw rolledBack(e);
        }
        Deadline trusted = Deadline.after(Decision.KEPT.dividedBy(2));
        try {
            commit(home);
        } catch (SqlFailure e) {
            if (!learn(e, trusted)) {
                boolean _ = complete(false, Deadline.after(Duration.ZERO));
                throw rolledBack(e);
            }
        }
        return complete(true, Deadline.after(PATIENCE));
    }

    private void prepare() {
        List<Backend> asked = new ArrayList<>();
        SqlFailure failure = null;
        try {
            home.query(DECIDE, decision.id(), token);
            for (Participant other : others) {
                other.session().begin("PREPARE TRANSACTION '" + decision.preparedName(asked.size()) + "'");
                asked.add(other.session());
            }
        } catch (IOException e) {
            failure = lost(e);
        }
        for (Backend session : asked) {
            try {
                expect(session, "PREPARE TRANSACTION");
            } catch (SqlFailure e) {
                failure = failure == null ? e : failure;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private static void commit(Backend session) {
        try {
            session.begin("COMMIT");
            expect(session, "COMMIT");
        } catch (IOException e) {
            throw lost(e);
        } finally {
            session.rollBack();
        }
    }

    /** PostgreSQL answers ROLLBACK, without an error, for a transaction that has failed. */
    private static void expect(Backend session, String tag) {
        try {
            session.finish();
        } catch (IOException e) {
            throw lost(e);
        }
        if (!session.tag().equals(tag)) {
            throw new SqlFailure(SqlState.SERIALIZATION_FAILURE, "a group has rolled the transaction back");
        }
    }

    /** Finds out whether the home has committed although it reported a failure. */
    private boolean learn(SqlFailure failure, Deadline trusted) {
        Deadline deadline = Deadline.after(PATIENCE);
        do {
            try {
                boolean isCommitted = decision.settle(groups);
                if (isCommitted || !trusted.isOver()) {
                    return isCommitted;
                }
            } catch (SqlFailure e) {
                LOG.debugf("A decision cannot be read: cause=%s", e.getMessage());
            }
        } while (deadline.pause());
        throw new SqlFailure(
                SqlState.STATEMENT_COMPLETION_UNKNOWN, failure.error().message());
    }

    /** What this does not reach is left to the resolver. */
    private boolean complete(boolean isCommitted, Deadline deadline) {
        boolean isComplete = true;
        for (int i = 0; i < others.size(); i++) {
            String name = decision.preparedName(i);
            try {
                Decision.apply(others.get(i).session(), name, isCommitted);
            } catch (IOException | SqlFailure e) {
                isComplete &= completeAsSystem(others.get(i).group(), name, isCommitted, deadline);
            }
        }
        return isComplete;
    }

    private boolean completeAsSystem(int group, String name, boolean isCommitted, Deadline deadline) {
        while (deadline.pause()) {
            try {
                return groups.ask(group, system -> {
                    Decision.apply(system, name, isCommitted);
                    return true;
                });
            } catch (SqlFailure e) {
                LOG.debugf("A prepared transaction cannot be ended: group=%d cause=%s", group, e.getMessage());
            }
        }
        return false;
    }

    private static SqlFailure lost(IOException cause) {
        return new SqlFailure(
                SqlState.STATEMENT_COMPLETION_UNKNOWN, "the connection to a group was lost: " + cause.getMessage());
    }

    private static SqlFailure rolledBack(SqlFailure cause) {
        if (cause.error().sqlState().equals(SqlState.FEATURE_NOT_SUPPORTED)
                && cause.error().message().startsWith("cannot PREPARE a transaction that has executed LISTEN")) {
            return Sql.unsupported(
                    "a transaction can notify in only one of the groups that it writes to, and not together with DDL",
                    "Use one transaction for each shard key, and send NOTIFY after the commit of DDL.");
        }
        return cause.error().sqlState().equals(SqlState.STATEMENT_COMPLETION_UNKNOWN)
                ? new SqlFailure(new SqlError(
                        SqlState.SERIALIZATION_FAILURE,
                        "the transaction was rolled back in all groups, because one of them failed",
                        null,
                        "Repeat the transaction."))
                : cause;
    }
}
