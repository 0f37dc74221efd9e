package io.omnisql.session.execution;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.sql.StoredCode;
import io.omnisql.session.plan.ClusterView;
import io.omnisql.session.plan.RequestMachine;
import io.omnisql.session.plan.SessionView;
import io.omnisql.session.plan.Site;
import io.omnisql.session.replay.BlockJournal;
import io.omnisql.session.request.PreparedStatements;
import io.omnisql.session.request.Request;
import io.omnisql.session.state.ReadPlacement;
import io.omnisql.session.state.SessionState;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The present state of a session and its cluster, for the planner and the state machine. Event loop only. */
record SessionFacts(SessionState state, ReadPlacement placement, BlockJournal journal, boolean isPatient)
        implements RequestMachine.Facts {
    @Override
    public SessionView session() {
        return state.view();
    }

    @Override
    public ClusterView cluster(Set<Site> unreachable) {
        return placement.view(unreachable);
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
    public boolean hasUnreadCode() {
        return state.hasUnreadCode();
    }
}
