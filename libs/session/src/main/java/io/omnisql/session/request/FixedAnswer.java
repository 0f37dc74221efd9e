package io.omnisql.session.request;

import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.sql.Statement;
import io.vertx.core.buffer.Buffer;

/** PostgreSQL's answer to a request that succeeds and has only COMMIT, ROLLBACK, DEALLOCATE and empty statements. */
public final class FixedAnswer {
    private FixedAnswer() {}

    /** The messages, without ReadyForQuery. */
    public static Buffer to(Request request) {
        Buffer answer = Buffer.buffer();
        for (Message message : request.messages()) {
            switch (message.type()) {
                case 'P' -> answer.appendBuffer(empty('1'));
                case 'B' -> answer.appendBuffer(empty('2'));
                case 'C' -> answer.appendBuffer(empty('3'));
                case 'D' -> answer.appendBuffer(description(message));
                case 'Q', 'E' -> answer.appendBuffer(completions(message));
                default -> {} // Flush and Sync.
            }
        }
        return answer;
    }

    private static Buffer description(Message describe) {
        boolean isOfStatement = describe.bytes().getByte(Frames.HEADER_BYTES) == 'S';
        return isOfStatement
                ? Messages.message('t', Buffer.buffer().appendShort((short) 0)).appendBuffer(empty('n'))
                : empty('n');
    }

    private static Buffer completions(Message message) {
        Buffer completions = Buffer.buffer();
        for (Statement statement : message.statements()) {
            if (!statement.equals(Statement.EMPTY)) {
                completions.appendBuffer(Messages.message('C', Buffer.buffer(tag(statement) + "\0")));
            }
        }
        return completions.length() == 0 ? empty('I') : completions;
    }

    private static String tag(Statement statement) {
        if (statement.isDeallocation()) {
            return statement.name().equals("all") ? "DEALLOCATE ALL" : "DEALLOCATE";
        }
        return statement.kind().name();
    }

    private static Buffer empty(char type) {
        return Messages.message(type, Buffer.buffer(0));
    }
}
