package io.omnisql.node.runtime;

import io.vertx.core.AbstractVerticle;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Assigns separate event loops to peer messages, heartbeats and client sessions, as far as Vert.x has enough of them. Otherwise Vert.x
 * would run everything that one thread starts on the same event loop.
 */
public final class EventLoops implements AutoCloseable {
    private static final long TIMEOUT_SECONDS = 10;
    private static final int FOR_PEERS = 2;
    private static final int FOR_OTHERS = 2;

    private final Vertx vertx;
    private final String deployment;
    private final List<Context> contexts;

    private EventLoops(Vertx vertx, String deployment, List<Context> contexts) {
        this.vertx = vertx;
        this.deployment = deployment;
        this.contexts = contexts;
    }

    /** Half of the cores: the log and PostgreSQL need the others. */
    private static int forSessions() {
        return Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
    }

    /**
     * The number of event loops that Vert.x should have: a separate one for each purpose here, and a few more for HTTP and the admin
     * API.
     */
    public static int wanted() {
        int cores = Runtime.getRuntime().availableProcessors();
        return Math.max(cores, FOR_PEERS + forSessions() + FOR_OTHERS);
    }

    static EventLoops begin(Vertx vertx) throws IOException {
        return begin(vertx, forSessions());
    }

    /**
     * Reserves two event loops for peers and {@code forSessions} for clients. Must not be called on an event loop.
     *
     * @param forSessions at least one
     * @throws IOException if Vert.x provides none within ten seconds
     */
    public static EventLoops begin(Vertx vertx, int forSessions) throws IOException {
        int count = FOR_PEERS + forSessions;
        Map<Thread, Context> found = new ConcurrentHashMap<>();
        try {
            // Vert.x assigns its loops round-robin, also to other callers. Deploying twice as many makes it likely that
            // enough different ones are among them.
            String deployment = vertx.deployVerticle(
                            () -> new Loop(found), new DeploymentOptions().setInstances(2 * count))
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            return new EventLoops(vertx, deployment, shared(List.copyOf(found.values()), count));
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("Vert.x provided no event loops", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("Interrupted", e);
        }
    }

    /** If there are too few loops, sessions share the loop of the heartbeats; with a single loop everything shares it. */
    private static List<Context> shared(List<Context> different, int count) {
        var all = new ArrayList<Context>(different.subList(0, Math.min(count, different.size())));
        while (all.size() < FOR_PEERS + 1) {
            all.add(all.getLast());
        }
        return List.copyOf(all);
    }

    private static final class Loop extends AbstractVerticle {
        private final Map<Thread, Context> found;

        Loop(Map<Thread, Context> found) {
            this.found = found;
        }

        @Override
        public void start() {
            found.putIfAbsent(Thread.currentThread(), context);
        }
    }

    /** The event loop for messages of peers. */
    public Context messages() {
        return contexts.get(0);
    }

    /** The event loop for this node's heartbeats. Large messages must not delay them. */
    public Context heartbeats() {
        return contexts.get(1);
    }

    /** The event loops for client sessions. Their handshakes and statements must delay neither messages nor heartbeats. */
    public List<Context> sessions() {
        return contexts.subList(FOR_PEERS, contexts.size());
    }

    /** Releases the event loops. Servers and timers on them stop. */
    @Override
    public void close() {
        var _ = vertx.undeploy(deployment);
    }
}
