package io.omnisql.node.pgwire;

import io.omnisql.node.pgprotocol.Piece;
import io.omnisql.node.sql.StatementEffect;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The FunctionCall message. Drivers use it to read and write large objects. Any other function can also change the session or the data in
 * ways that only the text of a statement shows, so other functions are refused.
 */
final class LargeObjectCalls {
    private static final int ID_AT = 5;

    /**
     * PostgreSQL's functions that the node has replaced, by the ids that some drivers have built in, and the ids of the replacements in
     * {@code large-objects.sql}.
     */
    private static final Map<Integer, Integer> REPLACED =
            Map.of(957, 16300, 715, 16301, 3457, 16302, 952, 16303, 3460, 16304);

    /** lo_close, loread, lowrite, lo_lseek, lo_tell, lo_unlink, lo_truncate, their variants with 64 bits, and lo_get. */
    private static final Set<Integer> OTHERS = Set.of(953, 954, 955, 956, 958, 964, 1004, 3170, 3171, 3172, 3458, 3459);

    /** The node treats every such call like this statement. */
    static final Script SCRIPT = Script.of("SELECT lo_create(0)");

    static final Classified STATEMENT = SCRIPT.statements().getFirst();

    static final StatementEffect EFFECT = STATEMENT.effect();

    private LargeObjectCalls() {}

    /** The message for PostgreSQL; null if the function is not one for large objects. */
    static @Nullable ByteBuffer checked(Piece.Frame call) {
        ByteBuffer bytes = call.bytes();
        if (bytes.remaining() < ID_AT + Integer.BYTES) {
            return null;
        }
        int function = bytes.getInt(bytes.position() + ID_AT);
        if (OTHERS.contains(function) || REPLACED.containsValue(function)) {
            return bytes;
        }
        Integer replacement = REPLACED.get(function);
        if (replacement == null) {
            return null;
        }
        ByteBuffer copy =
                ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
        return copy.putInt(ID_AT, replacement);
    }
}
