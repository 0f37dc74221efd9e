package io.omnisql.node.cluster.transport;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Lets a thread that may block wait for asynchronous work. Never call it on an event loop. */
public final class Blocking {
    private Blocking() {}

    /**
     * Returns the result of the stage.
     *
     * @param failure the beginning of the exception's message, which the cause follows
     * @throws IOException when the stage fails, the time is over, or the thread is interrupted
     */
    public static <T extends @Nullable Object> T await(CompletionStage<T> stage, Duration timeout, String failure)
            throws IOException {
        try {
            return stage.toCompletableFuture().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException failed) {
            throw new IOException(failure + ": " + failed.getMessage(), failed.getCause());
        } catch (TimeoutException late) {
            throw new IOException(failure + ": no result within " + timeout.toMillis() + " ms", late);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException(failure + ": interrupted", interrupted);
        }
    }
}
