package io.omnisql.session.leader;

import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.StartupPacket.CancelKey;
import io.omnisql.session.memory.MemoryBudget;
import io.omnisql.session.wire.Link;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.UUID;
import java.util.function.Function;
import org.jboss.logging.Logger;

/** Serves a connection from another node: one session on this node's primary or standby, or one short request. Event loop only. */
public final class Relay implements Link.Listener {
    private static final Logger LOG = Logger.getLogger(Relay.class);

    private final Context loop;
    private final Link peer;
    private final PrimarySessions primary;
    private final StandbySessions standby;
    private final Function<CancelKey, Future<Void>> cancelSession;
    private final MemoryBudget memory;
    private final Frames input = new Frames();
    private boolean isStarted;
    private boolean isPeerGone;

    /** @param cancelSession cancels the request of one of this node's own clients */
    public Relay(
            Context loop,
            Link peer,
            PrimarySessions primary,
            StandbySessions standby,
            MemoryBudget memory,
            Function<CancelKey, Future<Void>> cancelSession) {
        this.loop = loop;
        this.peer = peer;
        this.primary = primary;
        this.standby = standby;
        this.memory = memory;
        this.cancelSession = cancelSession;
    }

    @Override
    public void received(Buffer bytes) {
        input.add(bytes);
        try {
            if (!isStarted && input.next()) {
                isStarted = true;
                start(Control.decode(input));
            }
        } catch (RuntimeException e) {
            LOG.warnf("Closing a session of another node: cause=%s", e.toString());
            peer.close();
        }
    }

    @Override
    public void closed() {
        isPeerGone = true;
    }

    private void start(Control first) {
        peer.setPaused(true);
        Future<?> _ = switch (first) {
            case Control.Open(long term, Buffer startup) ->
                primary.openRelayed(loop, term, startup).onComplete(this::opened);
            case Control.CancelBackend(long term, CancelKey key) ->
                primary.cancel(term, key).onComplete(done -> peer.close());
            case Control.ConfirmCommits(long term) ->
                primary.confirmCommits(loop, term)
                        .onSuccess(_ -> peer.write(first.encode()))
                        .onComplete(done -> peer.close());
            case Control.OpenAtStandby(UUID run, Buffer startup) ->
                standby.open(loop, run, startup).onComplete(this::opened);
            case Control.CancelAtStandby(UUID run, CancelKey key) ->
                standby.cancel(run, key).onComplete(done -> peer.close());
            case Control.CancelSession(CancelKey key) ->
                cancelSession.apply(key).onComplete(done -> peer.close());
            case Control.Start _,
                    Control.Applied _,
                    Control.Replayed _,
                    Control.Lost _,
                    Control.Surveyed _,
                    Control.Heard _,
                    Control.Reclaim _,
                    Control.Reclaimed _,
                    Control.Admitted _,
                    Control.Full _,
                    Control.PlaceWanted _ -> throw new IllegalStateException("Unexpected first message " + first);
        };
    }

    private void opened(AsyncResult<Link> result) {
        if (result.failed()) {
            peer.close();
            return;
        }
        Link session = result.result();
        if (isPeerGone) {
            session.close();
            return;
        }
        new Pipe(loop, peer, session, memory).start(input.takeUnread());
    }
}
