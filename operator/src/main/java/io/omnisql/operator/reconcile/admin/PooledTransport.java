package io.omnisql.operator.reconcile.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.omnisql.admin.client.Transport;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Sends requests over the connections that a client of {@link NodeConnections} keeps open. */
record PooledTransport(HttpClient client) implements Transport {
    /**
     * Several times the size of an answer in the largest cluster. The limit protects the memory of the operator, because users may run
     * their own node images.
     */
    private static final long ANSWER_BYTES_MAX = 64 << 10;

    @Override
    public Response send(URI target, Map<String, String> headers, @Nullable String json, Duration timeout)
            throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(target).timeout(timeout);
        headers.forEach(request::header);
        if (json != null) {
            request.header("Content-Type", "application/json").POST(BodyPublishers.ofString(json));
        }
        var answer = client.sendAsync(
                request.build(), BodyHandlers.limiting(BodyHandlers.ofString(UTF_8), ANSWER_BYTES_MAX));
        try {
            // The timeout of a request ends with the headers of the response. This one includes the body.
            var response = answer.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            return new Response(response.statusCode(), response.body());
        } catch (TimeoutException e) {
            throw new HttpTimeoutException("request timed out");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failed ? failed : new IOException(e.getCause());
        } finally {
            answer.cancel(true);
        }
    }
}
