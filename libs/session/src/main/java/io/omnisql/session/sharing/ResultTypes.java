package io.omnisql.session.sharing;

import io.omnisql.session.request.Prepared;
import io.omnisql.session.server.Answer;
import io.omnisql.session.server.Script;
import io.omnisql.session.server.Target;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the result types of prepared statements that no client has described, so that a later backend cannot change them unnoticed. */
final class ResultTypes {
    private static final int NAME_BYTES_MAX = 63;
    private static final int ANSWER_BYTES_MAX = 16 << 20;

    /** Unlike a Describe, it takes no locks and has the types from before a migration. A RowDescription names no domains. */
    private static final String QUERY = """
            SELECT name, pg_catalog.array_to_string(ARRAY(
                SELECT coalesce(pg_catalog.pg_basetype(type), type)::pg_catalog.oid FROM pg_catalog.unnest(result_types) AS type), ',')
              FROM pg_catalog.pg_prepared_statements""";

    private ResultTypes() {}

    /** Whether only this target knows the result types of one of these statements. */
    static boolean areMissing(Target target, Map<String, Prepared> statements) {
        return missing(target, statements).findAny().isPresent();
    }

    /** Asks an idle target. Afterwards none are missing, even if it has not answered. */
    static Future<?> read(Target target, Map<String, Prepared> statements, Duration limit) {
        List<Map.Entry<String, Prepared>> missing = missing(target, statements).toList();
        if (missing.isEmpty()) {
            return Future.succeededFuture();
        }
        return target.callForBytes(Script.readCommitted().add(QUERY).end(), ANSWER_BYTES_MAX, limit)
                .map(ResultTypes::byName)
                .otherwise(Map.of())
                .onSuccess(found -> missing.forEach(named -> {
                    String name = named.getKey();
                    named.getValue().inspected(found.get(name.substring(0, Math.min(name.length(), NAME_BYTES_MAX))));
                }));
    }

    private static Stream<Map.Entry<String, Prepared>> missing(Target target, Map<String, Prepared> statements) {
        return statements.entrySet().stream()
                .filter(named -> !named.getKey().isEmpty()
                        && named.getValue().needsInspection()
                        && named.getValue().equals(target.statements().get(named.getKey())));
    }

    private static Map<String, int[]> byName(Answer answer) {
        Map<String, int[]> types = new HashMap<>();
        for (List<byte @Nullable []> row : answer.rows()) {
            String list = raw(row.get(1));
            if (!list.isEmpty()) {
                types.put(
                        raw(row.get(0)),
                        Arrays.stream(list.split(","))
                                .mapToInt(Integer::parseUnsignedInt)
                                .toArray());
            }
        }
        return types;
    }

    private static String raw(byte @Nullable [] value) {
        return new String(Objects.requireNonNull(value), StandardCharsets.ISO_8859_1);
    }
}
