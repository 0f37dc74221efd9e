package io.omnisql.session.execution;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.session.cluster.Replication;
import io.omnisql.session.memory.MemoryBudget;
import io.omnisql.session.replay.BlockJournal;
import io.omnisql.session.request.Request;
import io.omnisql.session.sharing.Borrower;
import io.omnisql.session.state.SessionState;
import io.omnisql.session.state.Targets;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Starts the requests of one session, on the thin path or as an {@link Execution}, and gives each the parts that it needs. Event loop only. */
public final class RequestRunner {
    private final Execution.Parts parts;
    private final ThinPath thinPath;

    /**
     * What the requests of all sessions of a node share. Thread-safe.
     *
     * @param replays whether transaction blocks may be replayed
     */
    public record Node(
            Replication replication, SessionsView view, Supplier<RequestListener> listener, boolean replays) {}

    /**
     * The client of the session.
     *
     * @param settingNames those of its startup message
     * @param avoidsLeader whether the session must not begin anything at the primary now
     * @param signals null for a client within this process, which also waits for each answer
     */
    public record Client(
            ClientOutput output,
            Set<String> settingNames,
            LoginSignal.@Nullable Sender signals,
            BooleanSupplier avoidsLeader) {}

    /** @param memory the session's account, which pays for the journal of its block */
    public RequestRunner(
            RequestOwner owner,
            Node node,
            Client client,
            SessionState state,
            Targets targets,
            Borrower borrower,
            MemoryBudget.Account memory) {
        var journal = new BlockJournal(state.statements(), memory);
        var facts = new SessionFacts(state, targets.placement(), journal, client.signals == null, client.avoidsLeader);
        var blockWatch = new BlockWatch(node.replication);
        var preparation = new Preparation.Parts(owner, state, targets, borrower, node.replication, node.view);
        this.parts = new Execution.Parts(owner, node, client, facts, targets, blockWatch, preparation);
        this.thinPath = new ThinPath(owner, node, facts, targets, blockWatch);
    }

    /** The caller must {@link Execution#dispatch} it. */
    public Execution execution(Request request, Transaction transaction, long arrivalNanos) {
        return new Execution(parts, request, transaction, arrivalNanos);
    }

    /** Whether the open block is recorded, and must be replayed within the grace period if its backend is lost. */
    public boolean hasBlockToClaim() {
        return parts.facts().blockIsDue();
    }

    /** A guess whether the open block would continue at the next primary. */
    public boolean hasReplayableBlock() {
        return parts.facts().blockIsLikelyToContinue();
    }

    /** For a session that has lost its backend between two requests. */
    public Reclaim reclaim(boolean withBlock) {
        ClientSettings recorded = withBlock ? parts.facts().journal().settings() : null;
        return new Reclaim(parts, recorded, List.of(), System::nanoTime);
    }

    /** For plain requests. */
    public ThinPath thinPath() {
        return thinPath;
    }

    /** About the memory that the journal of the open block uses. */
    public long heapBytes() {
        return parts.facts().journal().heapBytes();
    }

    /** The session has ended. */
    public void close() {
        parts.facts().journal().clear();
        parts.blockWatch().clear();
    }
}
