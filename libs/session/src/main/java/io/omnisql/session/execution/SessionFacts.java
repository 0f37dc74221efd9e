package io.omnisql.session.execution;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.StoredCode;
import io.omnisql.session.plan.ClusterView;
import io.omnisql.session.plan.Repetition;
import io.omnisql.session.plan.RequestMachine;
import io.omnisql.session.plan.SessionView;
import io.omnisql.session.plan.Site;
import io.omnisql.session.replay.BlockJournal;
import io.omnisql.session.request.PreparedStatements;
import io.omnisql.session.request.Request;
import io.omnisql.session.state.ReadPlacement;
import io.omnisql.session.state.SessionState;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The present state of a session and its cluster, for the planner and the state machine. Event loop only. */
record SessionFacts(
        SessionState state,
        ReadPlacement placement,
        BlockJournal journal,
        boolean isPatient,
        BooleanSupplier avoidsLeader)
        implements RequestMachine.Facts {
    @Override
    public SessionView session() {
        return state.view();
    }

    @Override
    public ClusterView cluster(Set<Site> unreachable) {
        return placement.view(
                avoidsLeader.getAsBoolean()
                        ? Stream.concat(unreachable.stream(), Stream.of(Site.LEADER))
                                .collect(Collectors.toSet())
                        : unreachable);
    }

    @Override
    public StoredCode code(Site site) {
        return state.code().latest(site);
    }

    @Override
    public PreparedStatements statements() {
        return state.statements();
    }

    @Override
    public @Nullable ClientSettings recordedBlock(Request next) {
        return journal.needsPortal(next) ? null : journal.settings();
    }

    @Override
    public boolean lacksHoldings() {
        return state.stake().lacksHoldings();
    }

    /** Whether the recorded block may have locks that others could wait for. */
    boolean blockNeedsClaim() {
        List<Statement> executed = journal.executed();
        return Repetition.mayLock(executed, code(Site.LEADER).behind(executed));
    }

    /** Whether such a block must be replayed before the client's next request is known. */
    boolean blockIsDue() {
        return journal.settings() != null && !journal.hasPortal() && blockNeedsClaim();
    }

    /** A guess whether the open block would continue at the next primary. */
    boolean blockIsLikelyToContinue() {
        List<Statement> executed = journal.executed();
        return journal.settings() != null
                && !journal.hasPortal()
                && !state.keepsSnapshots()
                && Repetition.isLikelyToMatch(executed, code(Site.LEADER).behind(executed));
    }

    @Override
    public boolean hasUnreadCode() {
        return state.hasUnreadCode();
    }
}
