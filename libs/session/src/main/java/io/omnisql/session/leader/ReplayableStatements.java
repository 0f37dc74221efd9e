package io.omnisql.session.leader;

import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.sql.CopyStrategy;
import io.omnisql.postgres.sql.StatementHead;
import io.omnisql.postgres.sql.StatementHead.Command;
import io.omnisql.postgres.sql.UnloggedKeyword;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Keeps statements from the primary whose replay depends on files instead of WAL: the copy or move of a database's folder, and the creation
 * of a tablespace. PostgreSQL runs them only as the single statement of a Query or a Parse, never from a function. The leader checks these
 * messages itself, because the client's node does not read all of them.
 *
 * <p>It also removes the {@link UnloggedKeyword} from whole messages. That is only the quick way: the leader later finds the unlogged
 * relations that it misses. Not thread-safe.
 */
final class ReplayableStatements {
    private static final Pattern MAY_NAME_TABLESPACE =
            Pattern.compile("\\btablespace\\b|u&\"", Pattern.CASE_INSENSITIVE);

    private static final SqlError UNREADABLE = SqlError.withHint(
            SqlState.FEATURE_NOT_SUPPORTED,
            "terminating connection: the node cannot read the strategy of this CREATE DATABASE",
            "Send at most 64 KiB, and write the names of the options without escapes.");
    private static final SqlError NEW_TABLESPACE =
            SqlError.of(SqlState.FEATURE_NOT_SUPPORTED, "terminating connection: tablespaces are not supported");
    private static final SqlError MOVE = SqlError.withHint(
            SqlState.FEATURE_NOT_SUPPORTED,
            "terminating connection: a database cannot move to another tablespace",
            "Copy it with CREATE DATABASE ... TEMPLATE ... TABLESPACE pg_default.");

    private final boolean hasTablespaces;
    private final boolean allowsUnlogged;

    /** That of the current message, while it is undecided. */
    private @Nullable StatementHead head;

    private boolean isWithinName;

    ReplayableStatements(boolean hasTablespaces, boolean allowsUnlogged) {
        this.allowsUnlogged = allowsUnlogged;
        this.hasTablespaces = hasTablespaces;
    }

    /** The frame to send in place of the current one, usually the same. Throws {@link SqlFailure} if the session must end instead. */
    Frames check(Frames frame) {
        if (frame.isFirst()) {
            head = frame.type() == 'Q' || frame.type() == 'P' ? new StatementHead() : null;
            isWithinName = frame.type() == 'P';
        }
        Command command = head == null ? Command.OTHER : read(frame, head);
        head = command == Command.UNDECIDED ? head : null;
        return switch (command) {
            case UNDECIDED -> frame;
            case OTHER -> withLoggedRelations(frame);
            case CREATE_DATABASE -> withLoggedCopy(frame);
            case CREATE_TABLESPACE -> throw new SqlFailure(NEW_TABLESPACE);
            case ALTER_DATABASE -> {
                if (hasTablespaces && mayNameTablespace(frame)) {
                    throw new SqlFailure(MOVE);
                }
                yield frame;
            }
        };
    }

    private Command read(Frames frame, StatementHead statement) {
        Buffer bytes = frame.bytes();
        int at = frame.isFirst() ? Frames.HEADER_BYTES : 0;
        while (at < bytes.length() && statement.command() == Command.UNDECIDED) {
            byte next = bytes.getByte(at++);
            if (isWithinName) {
                isWithinName = next != 0;
            } else {
                statement.add(next);
            }
        }
        return statement.command();
    }

    private static boolean mayNameTablespace(Frames frame) {
        return !isWhole(frame)
                || MAY_NAME_TABLESPACE
                        .matcher(frame.bytes().toString(StandardCharsets.ISO_8859_1))
                        .find();
    }

    private static Frames withLoggedCopy(Frames frame) {
        if (!isWhole(frame)) {
            throw new SqlFailure(UNREADABLE);
        }
        return edited(frame, CopyStrategy::logged).orElseThrow(() -> new SqlFailure(UNREADABLE));
    }

    private Frames withLoggedRelations(Frames frame) {
        boolean hasText = frame.type() == 'Q' || frame.type() == 'P';
        return hasText && !allowsUnlogged && isWhole(frame)
                ? edited(frame, UnloggedKeyword::removed).orElse(frame)
                : frame;
    }

    /** A copy of this whole Query or Parse with another text of the same length; empty if {@code edit} returns none. */
    private static Optional<Frames> edited(Frames frame, Function<byte[], Optional<byte[]>> edit) {
        Buffer message = frame.bytes();
        int start = frame.type() == 'P'
                ? Math.min(endOfText(message, Frames.HEADER_BYTES) + 1, message.length())
                : Frames.HEADER_BYTES;
        return edit.apply(message.getBytes(start, endOfText(message, start))).map(sql -> {
            Frames replacement = Frames.of(Buffer.buffer(message.getBytes()).setBytes(start, sql));
            boolean _ = replacement.next();
            return replacement;
        });
    }

    /** A larger message is whole only by chance. */
    private static boolean isWhole(Frames frame) {
        return frame.isFirst() && frame.isLast() && frame.size() <= Frames.WHOLE_BYTES_MAX;
    }

    private static int endOfText(Buffer message, int start) {
        int end = start;
        while (end < message.length() && message.getByte(end) != 0) {
            end++;
        }
        return end;
    }
}
