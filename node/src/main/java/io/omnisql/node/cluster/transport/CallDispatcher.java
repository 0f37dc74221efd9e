package io.omnisql.node.cluster.transport;

import io.omnisql.omnipaxos.NodeId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Passes a request to the handler of its {@link PeerCalls.Marker}. A marked request that no such handler takes counts as one for the
 * console's report. The default handler gets all that remain.
 */
public final class CallDispatcher implements PeerCalls.Handler {
    private final Map<Byte, MarkerHandler> handlers = new HashMap<>();
    private final PeerCalls.Handler defaultHandler;

    /** Answers the requests of one feature. It must not block. */
    public interface MarkerHandler {
        /** Returns the answer, or null to decline the request. The payload includes the marker. */
        @Nullable
        CompletionStage<byte[]> answer(NodeId from, byte[] payload);
    }

    public CallDispatcher(PeerCalls.Handler defaultHandler) {
        this.defaultHandler = defaultHandler;
    }

    /** Sets the handler of a marker. Must be called before the transport starts. */
    public void register(PeerCalls.Marker marker, MarkerHandler handler) {
        handlers.put(marker.code(), handler);
    }

    @Override
    public CompletionStage<byte[]> handle(NodeId from, PeerCalls.Kind kind, byte[] payload) {
        if (kind != PeerCalls.Kind.PROGRESS || payload.length == 0) {
            return defaultHandler.handle(from, kind, payload);
        }
        return offer(payload[0], from, payload)
                .or(() -> offer(PeerCalls.Marker.CONSOLE_REPORT.code(), from, payload))
                .orElseGet(() -> defaultHandler.handle(from, kind, payload));
    }

    private Optional<CompletionStage<byte[]>> offer(byte marker, NodeId from, byte[] payload) {
        return Optional.ofNullable(handlers.get(marker)).map(handler -> handler.answer(from, payload));
    }
}
