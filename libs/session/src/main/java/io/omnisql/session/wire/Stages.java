package io.omnisql.session.wire;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Brings waits onto a session's event loop. */
public final class Stages {
    private Stages() {}

    /** The result of the stage, on the caller's event loop. A stage that has already succeeded costs no switch of tasks. */
    public static <T> Future<T> onLoop(Context loop, CompletionStage<T> stage) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        if (future.isDone() && !future.isCompletedExceptionally()) {
            return Future.succeededFuture(future.join());
        }
        Promise<T> result = Promise.promise();
        var _ = future.whenComplete((value, failure) -> loop.runOnContext(ignored -> {
            boolean _ = failure == null ? result.tryComplete(value) : result.tryFail(failure);
        }));
        return result.future();
    }

    /** The result of the future, or {@code otherwise} if it fails or takes longer than the limit. Call it on the event loop. */
    public static <T> Future<T> within(Context loop, Duration limit, Future<T> future, T otherwise) {
        Promise<T> result = Promise.promise();
        long timer = schedule(loop, limit, () -> result.tryComplete(otherwise));
        var _ = future.onComplete(done -> {
            loop.owner().cancelTimer(timer);
            result.tryComplete(done.succeeded() ? done.result() : otherwise);
        });
        return result.future();
    }

    /** Runs the task after the delay, and returns the id of the timer. Call it on the event loop. */
    public static long schedule(Context loop, Duration delay, Runnable task) {
        return loop.owner().setTimer(Math.max(1, delay.toMillis()), ignored -> task.run());
    }
}
