package io.omnisql.node.api.console;

import io.omnisql.node.api.http.BodyStream;
import io.omnisql.node.api.http.JsonProblem;
import io.omnisql.node.api.http.RequestBodies;
import io.omnisql.node.api.http.RequestRefused;
import io.omnisql.node.api.http.ResponseStream;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.time.Duration;
import org.jboss.logging.Logger;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.exc.ValueInstantiationException;
import tools.jackson.databind.json.JsonMapper;

/** One request of a browser, on a virtual thread of its own. Its body stays in the socket until it is read. */
final class Call {
    private static final Logger LOG = Logger.getLogger(Call.class);
    private static final Duration SILENCE_MAX = Duration.ofSeconds(10);
    private static final String JSON_TYPE = "application/json";
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    private final HttpServerRequest request;

    /** Answers a call, or refuses it. It may block. */
    @FunctionalInterface
    interface Handler {
        void handle(Call call) throws CallRefusal, RequestRefused, IOException;
    }

    private Call(HttpServerRequest request) {
        this.request = request;
    }

    /** Starts the handler for a request. Called on the request's event loop. */
    static void start(RoutingContext routing, Handler handler) {
        HttpServerRequest request = routing.request().pause();
        // Discards the unread rest, so that the connection can take the next request.
        routing.addEndHandler(answered -> request.handler(null).resume());
        Thread.ofVirtual().name("console").start(() -> new Call(request).run(handler));
    }

    private void run(Handler handler) {
        try {
            handler.handle(this);
        } catch (CallRefusal refusal) {
            refuse(refusal);
        } catch (RequestRefused refused) {
            refuse(CallRefusal.of(refused.error()));
        } catch (IOException e) {
            abort(e);
        } catch (RuntimeException e) {
            LOG.error("A request of the console failed", e);
            refuse(new CallRefusal(CallRefusal.Reason.INTERNAL, "the request failed; the node's log has the cause"));
        }
    }

    private void refuse(CallRefusal refusal) {
        try {
            if (request.response().headWritten()) {
                throw new IOException("a part of the response was sent", refusal);
            }
            request.response().setStatusCode(refusal.status());
            send(refusal.body());
        } catch (IOException e) {
            abort(e);
        }
    }

    private void abort(IOException cause) {
        LOG.debugf("A response of the console is incomplete: cause=%s", cause.getMessage());
        var _ = request.connection().close();
    }

    HttpServerRequest request() {
        return request;
    }

    /** Whether the browser no longer waits for the response. */
    boolean isAbandoned() {
        return request.response().closed();
    }

    /** Reads the body as a record. Its constructor may refuse values with an {@link IllegalArgumentException}. */
    <T> T read(Class<T> type, RequestBodies bodies) throws CallRefusal, RequestRefused, IOException {
        try (RequestBodies.Body body = bodies.open()) {
            T value = JSON.readValue(body.read(new BodyStream(request, SILENCE_MAX), null), type);
            if (value == null) {
                throw CallRefusal.badRequest("the body must be one JSON object");
            }
            return value;
        } catch (ValueInstantiationException refused) {
            Throwable cause = refused.getCause();
            throw CallRefusal.badRequest("missing or wrong: " + (cause == null ? "" : cause.getMessage()));
        } catch (JacksonException malformed) {
            throw CallRefusal.badRequest(JsonProblem.of(malformed));
        }
    }

    /** Answers with this value as JSON. */
    void send(Object value) throws IOException {
        begin(JSON_TYPE).sendJson(JSON, value);
    }

    /** Answers with JSON that is encoded already. */
    void sendJson(byte[] json) throws IOException {
        send(JSON_TYPE, json);
    }

    void send(String contentType, byte[] content) throws IOException {
        ResponseStream body = begin(contentType);
        body.write(content);
        body.end();
    }

    private ResponseStream begin(String contentType) {
        request.response().putHeader(HttpHeaders.CONTENT_TYPE, contentType);
        return new ResponseStream(request);
    }
}
