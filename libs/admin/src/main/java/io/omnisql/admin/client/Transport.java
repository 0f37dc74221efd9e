package io.omnisql.admin.client;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Sends HTTP requests. It follows no redirect, so a token reaches only the given address. It limits the size of an answer. */
@FunctionalInterface
public interface Transport {
    /** The HTTP status and the body of an answer. */
    record Response(int status, String body) {}

    /**
     * Sends a POST with this JSON text, or a GET if it is null.
     *
     * @throws IOException if the whole answer does not arrive within the timeout, or is too large
     */
    Response send(URI target, Map<String, String> headers, @Nullable String json, Duration timeout)
            throws IOException, InterruptedException;
}
