package io.omnisql.node.runtime;

import io.omnisql.node.log.replica.FatalError;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jboss.logging.Logger;

/** Halts the process immediately when continuing could damage data. An orderly shutdown might write more. */
final class ProcessHalt implements FatalError {
    private static final Logger LOG = Logger.getLogger(ProcessHalt.class);
    private static final int EXIT_CODE = 70;

    private final AtomicBoolean isReported = new AtomicBoolean();

    @Override
    public void stop(String reason, Throwable cause) {
        if (isReported.compareAndSet(false, true)) {
            LOG.fatalf(cause, "The node stops: %s", reason);
            Runtime.getRuntime().halt(EXIT_CODE);
        }
    }
}
