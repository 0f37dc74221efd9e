package io.omnisql.node.runtime;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.concurrent.Executor;

/** Runs a task on the calling thread: on an event loop after the event that the loop handles now, on any other thread immediately. */
final class DeferringExecutor implements Executor {
    @Override
    public void execute(Runnable task) {
        Context loop = Vertx.currentContext();
        if (loop != null && loop.isEventLoopContext()) {
            loop.runOnContext(ignored -> task.run());
        } else {
            task.run();
        }
    }
}
