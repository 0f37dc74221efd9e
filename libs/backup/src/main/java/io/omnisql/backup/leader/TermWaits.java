package io.omnisql.backup.leader;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Ends the waits of a term's threads. It replaces interrupts, which would close a file of the log that a thread reads. Thread-safe. */
final class TermWaits {
    private final CountDownLatch ended = new CountDownLatch(1);

    void end() {
        ended.countDown();
    }

    boolean hasEnded() {
        return ended.getCount() == 0;
    }

    /** Waits for the end, at most this long. */
    boolean endsWithin(Duration time) {
        try {
            return ended.await(time.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    /** Waits this long, and throws at the end of the term. */
    void pause(Duration time) throws IOException {
        if (endsWithin(time)) {
            throw new IOException("This node no longer leads");
        }
    }
}
