package io.omnisql.base.concurrent;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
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

    /** The result of the stage. After a failure, the timeout or an interrupt, the exception's message begins with {@code failure}. */
    @CanIgnoreReturnValue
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
