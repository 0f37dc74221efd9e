package io.omnisql.node.session.routing;

import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.postgres.sql.Statement.Trait;
import io.vertx.core.buffer.Buffer;

/** A request that does nothing but end a transaction block. Its answer depends only on the outcome, so the node can give it. */
public final class BlockEnd {
    private BlockEnd() {}

    /** Whether the request is one statement of this kind, COMMIT or ROLLBACK, that leaves neither a block nor a prepared transaction. */
    public static boolean is(Request request, Kind kind) {
        return request.executed().size() == 1
                && request.mentioned().stream().allMatch(statement -> isPlain(statement, kind))
                && request.isOneTransaction()
                && request.messages().stream().noneMatch(BlockEnd::describesParameters);
    }

    /** PostgreSQL's answer to such a request, without ReadyForQuery. The tag is COMMIT or ROLLBACK. */
    public static Buffer answer(Request request, Kind tag) {
        Buffer answer = Buffer.buffer();
        for (Message message : request.messages()) {
            switch (message.type()) {
                case 'P' -> answer.appendBuffer(empty('1'));
                case 'B' -> answer.appendBuffer(empty('2'));
                case 'C' -> answer.appendBuffer(empty('3'));
                case 'D' -> answer.appendBuffer(empty('n'));
                case 'Q', 'E' -> answer.appendBuffer(Messages.message('C', Buffer.buffer(tag.name() + "\0")));
                default -> {} // Flush and Sync.
            }
        }
        return answer;
    }

    private static boolean isPlain(Statement statement, Kind kind) {
        return statement.kind() == kind && !statement.has(Trait.CHAIN) && !statement.has(Trait.TWO_PHASE);
    }

    private static boolean describesParameters(Message message) {
        return message.type() == 'D'
                && !Messages.text(message.bytes(), Frames.HEADER_BYTES).startsWith("P");
    }

    private static Buffer empty(char type) {
        return Messages.message(type, Buffer.buffer(0));
    }
}
