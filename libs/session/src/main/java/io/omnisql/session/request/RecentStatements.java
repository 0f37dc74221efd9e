package io.omnisql.session.request;

import io.omnisql.postgres.sql.Statement;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Statements by the name of their Parse or portal. A name that is forgotten counts as an unknown statement, which is slower and safe. */
final class RecentStatements {
    private static final int NAMES_MAX = 1_000;

    private final Map<String, Statement> byName = new HashMap<>();
    private long heapBytes;

    @Nullable
    Statement get(String name) {
        return byName.get(name);
    }

    void put(String name, Statement statement) {
        if (byName.size() >= NAMES_MAX) {
            Statement unnamed = byName.get("");
            clear();
            if (unnamed != null) {
                put("", unnamed);
            }
        }
        heapBytes += statement.heapBytes() - bytesOf(byName.put(name, statement));
    }

    void remove(String name) {
        heapBytes -= bytesOf(byName.remove(name));
    }

    void clear() {
        byName.clear();
        heapBytes = 0;
    }

    long heapBytes() {
        return heapBytes;
    }

    private static long bytesOf(@Nullable Statement statement) {
        return statement == null ? 0 : statement.heapBytes();
    }
}
