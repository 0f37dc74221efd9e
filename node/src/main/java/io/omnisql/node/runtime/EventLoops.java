package io.omnisql.node.runtime;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.omnisql.base.concurrent.Blocking;
import io.vertx.core.AbstractVerticle;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Verticle;
import io.vertx.core.Vertx;
import io.vertx.core.impl.VertxThread;
import io.vertx.core.internal.VertxInternal;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Assigns separate event loops to peer messages, heartbeats and client sessions. Those of the peers are not in the pool of Vert.x, because
 * Quarkus serves HTTP on every loop of that pool, and one slow request there would cause an election.
 */
public final class EventLoops implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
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

    /** The number of event loops that Vert.x should have: those for sessions, and a few for HTTP and the admin API. */
    public static int wanted() {
        int cores = Runtime.getRuntime().availableProcessors();
        return Math.max(cores, forSessions() + FOR_OTHERS);
    }

    static EventLoops begin(Vertx vertx) throws IOException {
        return begin(vertx, forSessions());
    }

    /** Starts two event loops for peers, and chooses at least one for clients. Blocks for at most ten seconds. */
    public static EventLoops begin(Vertx vertx, int forSessions) throws IOException {
        Map<Thread, Context> found = new ConcurrentHashMap<>();
        // Vert.x assigns its loops round-robin, also to other callers. Deploying twice as many makes it likely that
        // enough different ones are among them.
        Supplier<Verticle> loop = () -> new AbstractVerticle() {
            @Override
            public void start() {
                found.putIfAbsent(Thread.currentThread(), context);
            }
        };
        Future<String> deployed = vertx.deployVerticle(loop, new DeploymentOptions().setInstances(2 * forSessions));
        String deployment = Blocking.await(deployed.toCompletionStage(), TIMEOUT, "Vert.x provided no event loops");
        List<Context> contexts = new ArrayList<>(forPeers((VertxInternal) vertx));
        found.values().stream().limit(forSessions).forEach(contexts::add);
        return new EventLoops(vertx, deployment, List.copyOf(contexts));
    }

    /** They end after Vert.x, which needs them to close their sockets. */
    private static List<Context> forPeers(VertxInternal vertx) {
        var numbers = new AtomicInteger();
        ThreadFactory threads = task -> {
            var thread =
                    new VertxThread(task, "peer-eventloop-" + numbers.getAndIncrement(), false, 0, TimeUnit.SECONDS);
            thread.setDaemon(true);
            return thread;
        };
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(
                FOR_PEERS, threads, vertx.transport().ioHandlerFactory());
        var _ = vertx.eventLoopGroup().terminationFuture().addListener(ended -> {
            var _ = group.shutdownGracefully();
        });
        ClassLoader classes = Thread.currentThread().getContextClassLoader();
        return Stream.<Context>generate(() -> vertx.contextBuilder()
                        .withEventLoop(group.next())
                        .withClassLoader(classes)
                        .build())
                .limit(FOR_PEERS)
                .toList();
    }

    /** Runs a task on the calling thread: on an event loop after the event that the loop handles now, on any other thread immediately. */
    static void defer(Runnable task) {
        Context loop = Vertx.currentContext();
        if (loop != null && loop.isEventLoopContext()) {
            loop.runOnContext(ignored -> task.run());
        } else {
            task.run();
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

    /** Releases the event loops of the sessions. Servers and timers on them stop. */
    @Override
    public void close() {
        var _ = vertx.undeploy(deployment);
    }
}
