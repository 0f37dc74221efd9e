package io.omnisql.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import io.omnisql.cli.system.Json;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/** Calls the management port of one node. Every error is a {@link Failure}. */
public final class AdminClient {
    private static final String ROOT = "/admin/v1/";
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration CHANGE_TIMEOUT = Duration.ofMinutes(10);
    private static final long BODY_BYTES_MAX = 16 << 20;
    private static final Pattern TOKEN = Pattern.compile("(?:Authorization: Bearer )?([ -~]+)");

    private final HttpClient http;
    private final URI address;
    private final Supplier<String> token;

    /** The token is asked for when a call needs it. It may have the form of a whole header, as in the file {@code admin-header}. */
    public AdminClient(HttpClient http, URI address, Supplier<String> token) {
        this.http = http;
        this.address = address;
        this.token = token;
    }

    /** The membership state of the node. */
    public Membership membership() {
        return Json.convert(get("membership"), Membership.class);
    }

    /** Reads a resource of the admin API, such as {@code membership}. */
    public JsonNode get(String call) {
        return result(send(authorized(call).timeout(READ_TIMEOUT)));
    }

    /** Makes a call of the admin API, with a record, map or tree as its body. */
    public JsonNode post(String call, Object body) {
        return result(send(authorized(call)
                .timeout(CHANGE_TIMEOUT)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(Json.text(body)))));
    }

    /** The answer of the readiness check, whether or not the node is ready. */
    public JsonNode readiness() {
        HttpResponse<String> response = send(open("/q/health/ready"));
        return Json.parse(response.body()).orElseThrow(() -> unexpected(response));
    }

    /** The current metrics. */
    public Metrics metrics() {
        HttpResponse<String> response = send(open("/q/metrics").header("Accept", "text/plain"));
        if (response.statusCode() != 200) {
            throw unexpected(response);
        }
        return new Metrics(response.body());
    }

    /** The token without the name of the header. */
    public String token() {
        Matcher matcher = TOKEN.matcher(token.get());
        if (!matcher.matches()) {
            throw new Failure(ExitCode.UNAUTHORIZED, "The admin token must be one line of ASCII characters");
        }
        return matcher.group(1);
    }

    private HttpRequest.Builder open(String path) {
        return HttpRequest.newBuilder(address.resolve(path)).timeout(READ_TIMEOUT);
    }

    private HttpRequest.Builder authorized(String call) {
        return open(ROOT + call).header("Authorization", "Bearer " + token());
    }

    private HttpResponse<String> send(HttpRequest.Builder builder) {
        HttpRequest request = builder.build();
        var body = HttpResponse.BodyHandlers.limiting(HttpResponse.BodyHandlers.ofString(), BODY_BYTES_MAX);
        // The timeout of a request ends with the headers of the response. This one includes the body.
        long millis = request.timeout().orElseThrow().plus(READ_TIMEOUT).toMillis();
        try {
            return http.sendAsync(request, body)
                    .orTimeout(millis, TimeUnit.MILLISECONDS)
                    .join();
        } catch (CompletionException e) {
            throw new Failure(ExitCode.UNREACHABLE, address + " does not answer: " + reason(e));
        }
    }

    private static String reason(CompletionException failed) {
        Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
        return switch (cause) {
            case ConnectException _ -> "no connection";
            case HttpTimeoutException _, TimeoutException _ -> "timeout";
            case SSLException _ -> "TLS has failed. Check the address and --ca-file: " + cause.getMessage();
            default -> String.valueOf(cause.getMessage());
        };
    }

    private JsonNode result(HttpResponse<String> response) {
        JsonNode body = Json.parse(response.body()).orElseThrow(() -> unexpected(response));
        if (response.statusCode() / 100 == 2) {
            return body;
        }
        JsonNode error = body.path("error");
        if (!error.has("message")) {
            throw unexpected(response);
        }
        ExitCode exitCode = response.statusCode() == 401 ? ExitCode.UNAUTHORIZED : ExitCode.FAILED;
        throw new Failure(
                exitCode,
                error.path("code").asText(),
                "The node refuses the request: " + error.path("message").asText());
    }

    private static Failure unexpected(HttpResponse<String> response) {
        return new Failure(
                ExitCode.FAILED,
                "Unexpected answer with HTTP status %d from %s. Is that the management port of a node of this release?"
                        .formatted(response.statusCode(), response.uri()));
    }
}
