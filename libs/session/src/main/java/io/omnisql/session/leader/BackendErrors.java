package io.omnisql.session.leader;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.session.cluster.FailureCauses;

/** The errors for the {@link FailureCauses}. The node that runs the backend sends them in its place. */
public final class BackendErrors {
    private static final SqlError NO_SPACE = SqlError.withHint(
            SqlState.DISK_FULL,
            "canceling statement, because its temporary files would fill the disk",
            "Process fewer rows, or enlarge the volume.");

    private BackendErrors() {}

    /** The frame itself, or the error with the real cause if the node has cancelled the statement. */
    public static Frames explained(Frames frame, int processId, FailureCauses causes) {
        boolean isCancellation = frame.type() == 'E'
                && frame.isFirst()
                && frame.isLast()
                && BackendMessage.sqlState(frame.bytes()).equals(SqlState.QUERY_CANCELED);
        if (!isCancellation || !causes.takeCancellation(processId)) {
            return frame;
        }
        Frames replacement = Frames.of(BackendMessage.error(NO_SPACE));
        boolean _ = replacement.next();
        return replacement;
    }
}
