package io.omnisql.session.state;

import io.omnisql.session.grace.Claim;
import org.jspecify.annotations.Nullable;

/** What a session has lost with its last backend at a primary, and its claim to that. Event loop only. */
public final class Stake {
    private @Nullable Claim claim;
    private boolean lacksHoldings;
    private boolean dependsOnBlock;
    private boolean isReclaiming;

    /** A backend that has not got all of it back yet gives no claim of its own. */
    void lost(@Nullable Claim ofBackend, boolean hadHoldings, boolean blockHadSessionLocks) {
        if (isOfBackend()) {
            claim = ofBackend;
            lacksHoldings = hadHoldings || blockHadSessionLocks;
            dependsOnBlock = blockHadSessionLocks;
        }
    }

    /** Whether the loss of the session's backend at the primary is news, and not only the end of an attempt to reclaim. */
    public boolean isOfBackend() {
        return !isReclaiming && !lacksHoldings;
    }

    /** Null if the next leader could not tell whether others have had the session's locks. */
    public @Nullable Claim claim() {
        return claim;
    }

    /** Whether the session has advisory locks or channels, but no backend that has them. It must run no request then. */
    public boolean lacksHoldings() {
        return lacksHoldings;
    }

    /** Whether the lost block has taken some of those locks, so that only its replay brings them back. */
    public boolean dependsOnBlock() {
        return lacksHoldings && dependsOnBlock;
    }

    /** Whether an attempt to take it all up again has begun, and has not ended. */
    public boolean isReclaiming() {
        return isReclaiming;
    }

    /** Such an attempt begins. */
    public void beginAttempt() {
        isReclaiming = true;
    }

    /** The attempt has ended. */
    public void endAttempt(boolean hasHoldings) {
        isReclaiming = false;
        lacksHoldings &= !hasHoldings;
    }
}
