package io.omnisql.session.execution;

import io.omnisql.session.wire.Stages;
import io.vertx.core.Context;
import java.time.Duration;

/** The event loop of one session. */
public interface EventLoop {
    /** Its context. */
    Context context();

    /** Runs the handling of an event, and then continues with whatever has become possible. */
    void handle(Runnable event);

    /** Handles the event after this time. Returns the id of the timer. */
    default long schedule(Duration delay, Runnable event) {
        return Stages.schedule(context(), delay, () -> handle(event));
    }

    /** Stops a timer. */
    default void cancelTimer(long id) {
        context().owner().cancelTimer(id);
    }
}
