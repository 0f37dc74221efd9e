package io.omnisql.session.request;

import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Kind;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message of the client, one piece of a large message, or a run of CopyData messages.
 *
 * @param type the type in PostgreSQL's protocol, or {@link #CONTINUATION}
 * @param name the statement of Parse and of a Close for a statement; the portal of Execute; otherwise null
 * @param statements the statements that it runs or refers to
 * @param prepared the definition in Parse
 */
public record Message(
        char type,
        Buffer bytes,
        @Nullable String name,
        List<Statement> statements,
        @Nullable Prepared prepared) {

    /** The type of all pieces of a large message but the first. */
    public static final char CONTINUATION = '+';

    private static final int OVERHEAD_BYTES = 128;

    /** The names at the start of a message are within this many bytes. */
    private static final int HEAD_BYTES = 1 << 10;

    /** A message that refers to no statement. */
    public static Message plain(char type, Buffer bytes) {
        return new Message(type, bytes, null, List.of(), null);
    }

    /** About the memory that it uses, without the statements of other messages. */
    public long heapBytes() {
        long own = OVERHEAD_BYTES + (long) bytes.length();
        if (type == 'Q' || type == 'P') {
            for (Statement statement : statements) {
                own += statement.heapBytes();
            }
        }
        return own;
    }

    /** A copy without texts and values, which keeps no receive buffer alive. It cannot be sent. */
    public Message withoutPayload() {
        return new Message(
                type,
                Buffer.buffer(bytes.getBytes(0, Math.min(bytes.length(), HEAD_BYTES))),
                name,
                statements,
                prepared);
    }

    /** Whether it makes PostgreSQL run its statements: Query, Execute or FunctionCall. */
    public boolean executes() {
        return type == 'Q' || type == 'E' || type == 'F';
    }

    /** Whether PostgreSQL ends its answer with ReadyForQuery: Query, Sync or FunctionCall. */
    public boolean endsRequest() {
        return type == 'Q' || type == 'S' || type == 'F';
    }

    /** The name of the prepared statement that it defines or drops; null if there is none. A Query drops the unnamed one. */
    public @Nullable String changedStatement() {
        return type == 'Q' ? "" : type == 'E' ? null : name;
    }

    /** The names of the prepared statements that it binds or describes, or that its EXECUTE statements run. */
    public List<String> usedStatements() {
        List<String> names = new ArrayList<>();
        if (type == 'B') {
            int portalBytes = Messages.text(bytes, Frames.HEADER_BYTES).length() + 1;
            names.add(RequestReader.truncated(Messages.text(bytes, Frames.HEADER_BYTES + portalBytes)));
        } else if (type == 'D' && Messages.text(bytes, Frames.HEADER_BYTES).startsWith("S")) {
            names.add(RequestReader.truncated(Messages.text(bytes, Frames.HEADER_BYTES + 1)));
        }
        for (Statement statement : statements) {
            if ((statement.kind() == Kind.READ || statement.kind() == Kind.WRITE)
                    && !statement.name().isEmpty()) {
                names.add(statement.name());
            }
        }
        return names;
    }

    /** Whether it is a Query, or a Bind or Execute for the unnamed portal. */
    public boolean usesUnnamedPortal() {
        return type == 'Q'
                || ((type == 'B' || type == 'E')
                        && Messages.text(bytes, Frames.HEADER_BYTES).isEmpty());
    }

    /** Whether it is CopyData, CopyDone or CopyFail. */
    public boolean isCopy() {
        return isCopy(type);
    }

    static boolean isCopy(char type) {
        return type == 'd' || type == 'c' || type == 'f';
    }
}
