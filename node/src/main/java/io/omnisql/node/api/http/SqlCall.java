package io.omnisql.node.api.http;

import io.omnisql.node.api.client.SqlWithParameters;
import io.omnisql.postgres.login.ReadLevel;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A checked request: what to execute, and how.
 *
 * @param level null when the request does not specify it
 * @param notBefore applied index that a read must see at least; 0 for none
 * @param maxStaleness at level local, reads see every write that any node acknowledged up to this long before the request; zero for no
 *     bound
 * @param settings by lower-case name
 */
record SqlCall(
        List<SqlWithParameters> statements,
        String database,
        @Nullable ReadLevel level,
        long notBefore,
        Duration maxStaleness,
        SortedMap<String, String> settings,
        @Nullable String idempotencyKey,
        Duration timeout) {}
