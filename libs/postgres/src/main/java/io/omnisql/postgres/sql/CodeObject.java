package io.omnisql.postgres.sql;

import io.omnisql.postgres.sql.Pin.Reason;
import io.omnisql.postgres.sql.StoredCode.Use;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** What one object of the catalog, such as a function or a trigger, adds to the {@link StoredCode}. It keeps no text. Immutable. */
public final class CodeObject {
    /** The catalog's query replaces a source that is too long by a call of this name. */
    static final String UNREAD = "unread_code";

    private static final int OVERHEAD_BYTES = 128;
    private static final int FOOTPRINT_BYTES = 256;
    private static final long[] NO_PAIRS = {};

    private final Map<Integer, Footprint> own;
    private final long[] uses;
    private final long[] enclosed;

    /**
     * A way for statements to reach code, with raw texts.
     *
     * @param schema that of the target of a write; otherwise empty
     * @param name empty if any statement may run the code, like that of an operator
     */
    public record Access(Use use, String schema, String name) {
        private int word() {
            return use.code(schema, name);
        }
    }

    private CodeObject(Builder built) {
        own = Map.copyOf(built.own);
        uses = sorted(built.uses);
        enclosed = sorted(built.enclosed);
    }

    private static long[] sorted(Set<Long> pairs) {
        return pairs.isEmpty()
                ? NO_PAIRS
                : pairs.stream().mapToLong(Long::longValue).sorted().toArray();
    }

    /** About the memory that it uses. */
    public long heapBytes() {
        long bytes = OVERHEAD_BYTES + (long) Long.BYTES * (uses.length + enclosed.length);
        for (Footprint footprint : own.values()) {
            bytes += FOOTPRINT_BYTES
                    * (1L
                            + footprint.settings().size()
                            + footprint.localSettings().size());
        }
        return bytes;
    }

    /** The pairs of {@link Users}. */
    long[] uses() {
        return uses;
    }

    /** For each word whose own code is not harmless. */
    void forEachOwn(BiConsumer<Integer, Footprint> action) {
        own.forEach(action);
    }

    /** For each word whose code has a handler, and each word that the handler may enclose. */
    void forEachEnclosed(BiConsumer<Integer, Integer> action) {
        for (long pair : enclosed) {
            action.accept(Users.user(pair), Users.word(pair));
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof CodeObject object
                && own.equals(object.own)
                && Arrays.equals(uses, object.uses)
                && Arrays.equals(enclosed, object.enclosed);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(uses);
    }

    /** Reads the texts of an object, which can take too long for an event loop. */
    public static final class Builder {
        private final Map<Integer, Footprint> own = new HashMap<>();
        private final Set<Long> uses = new HashSet<>();
        private final Set<Long> enclosed = new HashSet<>();

        /** The access runs this raw text, which is null if the node cannot read its language. */
        public void addCode(Access access, @Nullable String text) {
            int user = define(access);
            IntConsumer used = word -> uses.add(Users.pair(word, user));
            Footprint footprint = Footprint.of(Reason.FOREIGN_CODE);
            if (text == null) {
                CaughtErrors.markUnknown(footprint.pin(), used);
            } else {
                var source = new Source(text, Dialect.STANDARD);
                footprint = source.footprint().unbound().with(Compilation.of(text));
                Arrays.stream(source.words().codes()).forEach(used);
                CaughtErrors.scan(source, footprint.pin(), used, word -> enclosed.add(Users.pair(word, user)));
                QueryEffects.scan(source, used);
            }
            if (!footprint.equals(Footprint.NONE)) {
                own.merge(user, footprint.in(access.name), Footprint::with);
            }
        }

        /** A write of one relation can cause a write of another. */
        public void addCause(Access write, Access next) {
            uses.add(Users.pair(next.word(), define(write)));
        }

        /** A write without a schema, or whose target is not understood, may be this one. */
        private int define(Access access) {
            if (access.use.isEvent()) {
                uses.add(Users.pair(access.word(), access.use.code(access.name)));
                uses.add(Users.pair(access.word(), TriggerEvents.UNKNOWN | Words.WRITTEN));
            }
            return access.word();
        }

        /** The object with all that was added. */
        public CodeObject build() {
            return new CodeObject(this);
        }
    }
}
