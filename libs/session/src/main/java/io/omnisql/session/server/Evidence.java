package io.omnisql.session.server;

import io.omnisql.session.cluster.Term;
import io.omnisql.session.grace.Claim;
import io.omnisql.session.leader.Control;
import org.jspecify.annotations.Nullable;

/** What the messages of one backend at the primary prove, for a {@link Claim} after its loss. Event loop only. */
final class Evidence {
    private long sentIndex;
    private long aliveIndex;
    private long heardIndex = -1;
    private boolean takesClaims;
    private boolean awaitsSurvey;
    private boolean isKnownToListen;

    /** Messages leave while this node knows the log up to this index. */
    void sent(long index) {
        sentIndex = index;
    }

    /** The backend has answered them, so a drop can only be later in the log. */
    void answered(Control.Applied applied) {
        aliveIndex = sentIndex;
        takesClaims = applied.takesClaims();
        awaitsSurvey |= applied.awaitsSurvey();
    }

    /** See {@link Control.Heard}. */
    void heard(long index) {
        heardIndex = index;
        aliveIndex = index == Claim.END ? aliveIndex : Math.max(aliveIndex, index);
    }

    /** Whether the leader needs a {@link Control.Surveyed} with this value. The caller must then send it. */
    boolean isNews(boolean listens) {
        boolean isNews = takesClaims && (awaitsSurvey || listens != isKnownToListen);
        awaitsSurvey = false;
        isKnownToListen = isNews ? listens : isKnownToListen;
        return isNews;
    }

    @Nullable
    Claim claim(Term term, int processId, Control.Parting parting, boolean listens) {
        long alive = parting == Control.Parting.NOTHING ? aliveIndex : Claim.END;
        return takesClaims ? new Claim(term.id(), processId, alive, listens ? heardIndex : Claim.END) : null;
    }
}
