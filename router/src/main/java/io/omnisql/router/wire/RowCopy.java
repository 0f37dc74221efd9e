package io.omnisql.router.wire;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlFailure;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;

/** Copies rows between two sessions, in bounded memory. */
public final class RowCopy {
    private RowCopy() {}

    /** May delay a copy between two sessions. */
    public interface Pace {
        /** A row of this size is next. */
        void await(int bytes) throws IOException;
    }

    /** Adds the result of a query at the source to {@code table (columns)} at the target, and returns the number of rows. */
    @CanIgnoreReturnValue
    public static long run(Backend source, String query, Backend target, String tableAndColumns) throws IOException {
        return run(source, query, target, tableAndColumns, bytes -> {});
    }

    /** Copies the result of a query to {@code table (columns)} at this pace, and returns the number of rows. */
    @CanIgnoreReturnValue
    @SuppressWarnings("ReferenceEquality") // Two sessions are never the same.
    public static long run(Backend source, String query, Backend target, String tableAndColumns, Pace pace)
            throws IOException {
        if (source == target) {
            source.execute("INSERT INTO " + tableAndColumns + " " + query);
        } else {
            stream(source, query, target, tableAndColumns, pace);
        }
        return Long.parseLong(target.tag().substring(target.tag().lastIndexOf(' ') + 1));
    }

    private static void stream(Backend source, String query, Backend target, String table, Pace pace)
            throws IOException {
        target.begin("COPY " + table + " FROM STDIN");
        if (target.next() != 'G') {
            throw refused(target, target.error());
        }
        try {
            source.begin("COPY (" + query + ") TO STDOUT");
            Buffer error = null;
            for (char type = source.next(); type != 'Z'; type = source.next()) {
                if (type == 'd') {
                    pace.await(source.channel().size());
                    source.channel().passTo(target.channel());
                } else if (type == 'E') {
                    error = source.error();
                }
            }
            target.send(
                    error == null
                            ? Messages.end(Messages.begin('c'))
                            : FrontendMessage.copyFail(BackendMessage.field(error, 'M')));
        } catch (IOException | SqlFailure e) { // Both are in the middle of a copy.
            source.close();
            target.close();
            throw e;
        }
        target.finish();
    }

    private static SqlFailure refused(Backend target, Buffer error) throws IOException {
        target.finish();
        return new SqlFailure(BackendMessage.toError(error));
    }
}
