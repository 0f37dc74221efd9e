package io.omnisql.router.catalog;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.protocol.WrongGroup;
import io.omnisql.router.wire.Sql;
import io.vertx.core.buffer.Buffer;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A guard's answer to a statement that needs rows of another group.
 *
 * @param owner a group that has some of them. It is the refusing group itself if the transaction's snapshot is older than a move
 * @param version of the group's layout
 */
public record Refusal(int owner, long version) {
    /** The refusal in an ErrorResponse, if it is one. A client's code can raise the same, which only misleads its own session. */
    public static @Nullable Refusal in(Buffer error) {
        Map<Character, String> fields = BackendMessage.fields(error);
        String owner = fields.getOrDefault('c', "");
        String version = fields.getOrDefault('t', "");
        return "omnisql_shard".equals(fields.get('s')) && owner.matches("\\d{1,9}") && version.matches("\\d{1,18}")
                ? new Refusal(Integer.parseInt(owner), Long.parseLong(version))
                : null;
    }

    /** Whether an ErrorResponse comes from any guard, also one that names no other group. */
    public static boolean isOfGuard(Buffer error) {
        return BackendMessage.sqlState(error).equals(WrongGroup.STATE)
                && BackendMessage.field(error, 's').startsWith("omnisql_");
    }

    /** The error for a statement that cannot be tried elsewhere. */
    public static SqlFailure unsupported(String message) {
        return Sql.unsupported(
                message,
                "Triggers, foreign keys, functions in DDL, advisory locks, setval, currval, random() after setseed,"
                        + " temporary objects, sessions with omnisql.shard_key and those whose functions change settings reach only one group."
                        + " Shard tables that belong together alike, or name the shard key.");
    }

    /** The error for a transaction that cannot follow a range to its new group. */
    public static SqlFailure moved() {
        return new SqlFailure(SqlError.withHint(
                SqlState.SERIALIZATION_FAILURE, "a range was moved during the transaction", "Repeat the transaction."));
    }

    /** The error for an idempotency key that would have no effect. */
    public static SqlFailure keyNeedsOneGroup() {
        return Sql.unsupported(
                "an idempotency key covers only one statement in one group",
                "Reset the key, or send one statement with omnisql.shard_key.");
    }
}
