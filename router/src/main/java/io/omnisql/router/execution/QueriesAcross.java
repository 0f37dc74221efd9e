package io.omnisql.router.execution;

import io.omnisql.router.catalog.Layout;
import io.omnisql.router.code.Reach;
import io.omnisql.router.state.Request;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;

/**
 * The recent queries of one client that two groups have refused. When they come again, one refusal is enough. That one must stay, because it
 * tells the router whether its schema is current.
 */
final class QueriesAcross {
    private static final int QUERIES_MAX = 32;
    private static final int TEXT_BYTES_MAX = 2 << 10;

    /** All that decides which ranges a query needs. */
    record Query(String text, long layoutVersion, Map<String, String> settings) {
        /** Empty if a parameter or a function has a say in that too. */
        static Optional<Query> of(Request request, Reach reach, Layout layout, Map<String, String> settings) {
            boolean isFixed = request.executed() == null
                    && request.outline().isPlainRead()
                    && !reach.callsStoredCode()
                    && request.statement().sql().length <= TEXT_BYTES_MAX
                    && !request.statement().text().contains("$");
            return isFixed
                    ? Optional.of(new Query(request.statement().text(), layout.version(), settings))
                    : Optional.empty();
        }
    }

    /** The least recently used comes first. */
    private final SequencedSet<Query> recent = new LinkedHashSet<>();

    boolean has(Query query) {
        return recent.contains(query);
    }

    void add(Query query) {
        recent.addLast(query);
        if (recent.size() > QUERIES_MAX) {
            recent.removeFirst();
        }
    }
}
