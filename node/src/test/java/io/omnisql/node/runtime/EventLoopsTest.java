package io.omnisql.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class EventLoopsTest {

    @Test
    void eachPurposeHasItsOwnThreadIfPossible() throws Exception {
        assertThat(new HashSet<>(threads(8, 3))).hasSize(5);
    }

    @Test
    void onlySessionsShareASmallPool() throws Exception {
        assertThat(threads(2, 4)).hasSize(4).doesNotHaveDuplicates();
    }

    @Test
    void peersAreServedWhileThePoolIsBlocked() throws Exception {
        Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
        var answered = new CompletableFuture<Boolean>();
        try (EventLoops loops = EventLoops.begin(vertx, 1)) {
            vertx.runOnContext(slowRequest -> answered.join());

            assertThat(thread(loops.messages())).isNotEqualTo(thread(loops.heartbeats()));
        } finally {
            answered.complete(true);
            vertx.close().toCompletionStage().toCompletableFuture().join();
        }
    }

    /** Returns the threads for messages, for heartbeats and for each event loop of sessions. */
    private static List<Thread> threads(int pool, int forSessions) throws Exception {
        Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(pool));
        try (EventLoops loops = EventLoops.begin(vertx, forSessions)) {
            var threads = new ArrayList<Thread>();
            threads.add(thread(loops.messages()));
            threads.add(thread(loops.heartbeats()));
            for (Context each : loops.sessions()) {
                threads.add(thread(each));
            }
            return threads;
        } finally {
            vertx.close().toCompletionStage().toCompletableFuture().join();
        }
    }

    private static Thread thread(Context context) throws Exception {
        var thread = new CompletableFuture<Thread>();
        context.runOnContext(turn -> thread.complete(Thread.currentThread()));
        return thread.get(10, TimeUnit.SECONDS);
    }
}
