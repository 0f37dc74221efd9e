package io.omnisql.node.pgwire;

import io.omnisql.node.gateway.LeaderObjects;
import io.omnisql.node.sql.Tokens;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import org.jboss.logging.Logger;

/** What a client's statements have left in its session on the leader, as far as their texts show. Event loop only. */
final class RelayedState {
    private static final Logger LOG = Logger.getLogger(RelayedState.class);
    private static final int MAINTENANCE_MAX = 100;
    private static final int MAINTENANCE_LENGTH_MAX = 8 << 10;

    private final ChangedSettings settings = new ChangedSettings();

    /** VACUUM and ANALYZE statements that this node repeats, because it also plans queries of the client. Autovacuum does the rest. */
    private final List<String> maintenance = new ArrayList<>();

    private boolean isLostWithSession;
    private boolean mayDiffer;
    private boolean hasUnknownSettings;
    private boolean hasDroppedStatements;

    void executed(Tokens tokens, PgSession session) {
        session.state().chooses(tokens);
        boolean forgetsAll = tokens.are(0, "discard", "all");
        isLostWithSession = !forgetsAll
                && (isLostWithSession || SessionTraces.mayRemain(tokens) || leavesStateByFunction(tokens, session));
        hasUnknownSettings = !forgetsAll && (hasUnknownSettings || SessionTraces.changesUnknownSetting(tokens));
        mayDiffer = !forgetsAll && (mayDiffer || tokens.isAny(0, "do", "call")); // They may create temporary tables.
        hasDroppedStatements |= dropsStatements(tokens);
        settings.executed(tokens, session.state().changed());
        if (SessionTraces.updatesStatistics(tokens)
                && maintenance.size() < MAINTENANCE_MAX
                && tokens.sql().indexOf('\\') < 0 // This node's session may have other rules for strings.
                && tokens.sql().length() <= MAINTENANCE_LENGTH_MAX) {
            maintenance.add(tokens.sql());
        }
    }

    private static boolean leavesStateByFunction(Tokens tokens, PgSession session) {
        return tokens.isAny(0, "select", "with")
                && session.calls().knownLeaderObjects().needOf(tokens) == LeaderObjects.Need.SESSION;
    }

    /** Whether it has settings that cannot be copied, so that it must execute all statements of the client. */
    boolean hasUnknownSettings() {
        return hasUnknownSettings;
    }

    /** A statement failed on the leader, or the client cancelled it. */
    void failed() {
        maintenance.clear();
    }

    /** Whether it drops all prepared statements. */
    static boolean dropsStatements(Tokens tokens) {
        return tokens.isAny(0, "discard", "deallocate") && tokens.is(1, "all");
    }

    /** Whether the client's connection must end with the session. */
    boolean isLostWithSession() {
        return isLostWithSession;
    }

    /** Whether another session might answer the client's statements outside transactions differently. */
    boolean mayDiffer() {
        return isLostWithSession || mayDiffer;
    }

    /** Whether the client's session on its own node has not got all changes yet. */
    boolean isAhead() {
        return hasDroppedStatements || !settings.isEmpty() || !maintenance.isEmpty();
    }

    /** Ignores errors: the client has its answer, and this node lacks its temporary tables. */
    private Future<?> repeatMaintenance(PgSession session) {
        Future<?> done = maintenance.isEmpty()
                ? Future.succeededFuture()
                : session.router().catchUp();
        for (String sql : maintenance) {
            done = done.compose(
                    ignored -> HiddenQuery.ask(session.backend(), sql).otherwise(List.of()));
        }
        maintenance.clear();
        return done;
    }

    /** Makes the same changes in the client's session on its own node. The client's next message waits. */
    void copyBack(PgSession session, BackendLink leader) {
        session.hold();
        Future<?> dropped = Future.succeededFuture();
        if (hasDroppedStatements) {
            hasDroppedStatements = false;
            session.state().forgetPreparedTexts();
            session.router().doubtStatements();
            dropped = HiddenQuery.ask(session.backend(), "DEALLOCATE ALL");
        }
        dropped.compose(ignored -> SettingCopy.fromLeader(leader, session, settings))
                .compose(ignored -> repeatMaintenance(session))
                .onSuccess(ignored -> {
                    session.state().copiedFromLeader(settings);
                    settings.clear();
                    session.release();
                })
                .onFailure(failure -> {
                    if (!session.isClosed()) {
                        LOG.warnf(
                                "Settings could not be copied from the leader, the session ends: cause=%s",
                                failure.getMessage());
                    }
                    session.endWhenFree(SessionEnd.LEADER_LOST);
                    session.release();
                });
    }
}
