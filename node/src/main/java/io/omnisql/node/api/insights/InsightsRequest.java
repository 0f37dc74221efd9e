package io.omnisql.node.api.insights;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Asks for an {@link InsightsReport}.
 *
 * @param database the only one to report; null for all
 */
public record InsightsRequest(@Nullable String database) {
    private static final int NAME_BYTES_MAX = 63;

    /** Throws {@link IllegalArgumentException} if no database can have this name. */
    public InsightsRequest {
        if (database != null
                && (database.isEmpty()
                        || database.indexOf('\0') >= 0
                        || database.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES_MAX)) {
            throw new IllegalArgumentException("no database can have this name");
        }
    }
}
