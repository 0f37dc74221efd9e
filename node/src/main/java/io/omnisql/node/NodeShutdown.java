package io.omnisql.node;

import io.omnisql.node.runtime.NodeLifecycle;
import io.quarkus.runtime.ShutdownEvent;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import org.jspecify.annotations.Nullable;

/**
 * Closes the node when the process gets a termination signal. Quarkus sends the shutdown event before it stops event loops and HTTP, so
 * the node can still use them. The node has been unready for {@code omnisql.node.stop-delay} by then.
 */
@Singleton
class NodeShutdown {
    private volatile @Nullable NodeLifecycle lifecycle;

    /** Registers the node that is closed when the process shuts down. */
    void register(NodeLifecycle running) {
        lifecycle = running;
    }

    void onShutdown(@Observes ShutdownEvent event) {
        NodeLifecycle running = lifecycle;
        if (running != null) {
            running.close();
        }
    }
}
