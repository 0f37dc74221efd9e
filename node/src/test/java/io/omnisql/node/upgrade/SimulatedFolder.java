package io.omnisql.node.upgrade;

import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.postgres.server.ControlFile;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The durable files of a simulated node. Each change is atomic, and the model follows {@link UpgradeFolder}. */
final class SimulatedFolder {
    @Nullable
    MemberState state;

    Installation installation = SimulatedCluster.OLD;
    long lastConfigurationId = 1;
    Replica current;

    @Nullable
    Replica previous;

    boolean isReleased;
    boolean hasCopy;

    /** The last write of the data that pg_upgrade has produced. */
    History.@Nullable Write converted;

    /** Whether the source offers the difference between its old and new data. */
    boolean hasDifference;

    /** The last write of the new data that the partner has built. */
    History.@Nullable Write fetched;

    /** Whether a sidecar still runs the programs of an interrupted conversion. */
    boolean isConverting;

    /** A log and the data that follow it. */
    static final class Replica {
        /** The attempt that has begun this log; null for the old one. */
        final @Nullable UUID attempt;

        final long firstIndex;
        History accepted;
        History decided;
        long promise;
        long acceptedRound;
        boolean hasData;

        /** The data that the first primary of a new log, or its partner, begins with. */
        History.@Nullable Write inherited;

        /** The checkpoint of a primary that has shut down cleanly and not run since. */
        @Nullable
        History shutdown;

        Replica(@Nullable UUID attempt, History start) {
            this.attempt = attempt;
            this.firstIndex = start.index();
            this.accepted = start;
            this.decided = start;
        }

        boolean isNew() {
            return attempt != null;
        }

        History.Write lastWrite() {
            return accepted.timeline() == 0 && inherited != null ? inherited : accepted.lastWrite();
        }
    }

    SimulatedFolder(History start) {
        current = new Replica(null, start);
        current.hasData = true;
    }

    ControlFile control() {
        History at = Objects.requireNonNullElse(current.shutdown, current.decided);
        boolean isClean = current.shutdown != null;
        return new ControlFile(
                PostgresVersion.V17, 1, false, isClean, at.position(), at.timeline(), 0, 0, 0, 0, 0, true, Map.of());
    }

    void releaseData(boolean keepsCopy) {
        if (!isReleased) {
            isReleased = true;
            hasCopy = keepsCopy;
        }
    }

    void switchToNew(MemberState committed) {
        boolean isPartner =
                fetched != null && !Objects.requireNonNull(committed.oldLog()).hasData();
        isReleased |= isPartner;
        previous = previous == null ? current : previous;
        current = new Replica(
                committed.attempt().id(),
                History.empty(
                        committed.index(), committed.attempt().configuration().id()));
        current.inherited = isPartner ? fetched : converted;
        current.hasData = converted != null;
    }

    void switchToOld() {
        current = Objects.requireNonNullElse(previous, current);
        current.hasData &= !isReleased || hasCopy;
        converted = null;
        deletePrevious();
    }

    void deletePrevious() {
        previous = null;
        isReleased = false;
        hasCopy = false;
        hasDifference = false;
        fetched = null;
    }

    /** Whether a rollback would leave this node with data and a log that have this write. */
    boolean keepsOldData(History.Write write) {
        return hasOldData()
                && Objects.requireNonNullElse(previous, current).lastWrite().includes(write);
    }

    boolean hasOldData() {
        Replica old = Objects.requireNonNullElse(previous, current);
        return !old.isNew() && old.hasData && (!isReleased || hasCopy);
    }
}
