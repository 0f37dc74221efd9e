package io.omnisql.session.stream;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.protocol.StartupPacket;
import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.postgres.server.Superuser;
import io.omnisql.session.cluster.Replication;
import io.omnisql.session.leader.Control;
import io.omnisql.session.leader.PrimarySessions;
import io.omnisql.session.plan.Guards;
import io.omnisql.session.server.Server;
import io.omnisql.session.wire.Link;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.Map;

/**
 * The node's session on the primary that accompanies one replication connection. It waits until WAL is decided. It also holds one of the
 * places for such connections, so that the clients of all nodes together leave the leader its own WAL senders. Event loop only.
 */
final class BarrierSession implements Link.Listener {
    private static final Map<String, String> STARTUP = Superuser.with(Map.of(
            "user",
            Names.SUPERUSER,
            "database",
            Names.MAINTENANCE_DATABASE,
            "application_name",
            PrimarySessions.BARRIERS));

    private static final String TAKE_PLACE = """
            SELECT FROM generate_series(1, current_setting('max_wal_senders')::int - %d) AS place
             WHERE pg_try_advisory_lock(hashtext('omnisql-replication'), place) LIMIT 1""".formatted(PostgresServer.OWN_WAL_SENDERS);

    private static final SqlError NO_PLACE = SqlError.withHint(
            SqlState.TOO_MANY_CONNECTIONS,
            "too many replication connections",
            "Raise max_wal_senders. OmniSQL needs " + PostgresServer.OWN_WAL_SENDERS + " of them itself.");

    private final Link link;
    private final Frames answers = new Frames();
    private Promise<Void> ready = Promise.promise();

    /** The number of ReadyForQuery messages until {@link #ready} completes; at first those of the startup and of the query. */
    private int readiesDue = 2;

    private boolean hasPlace;
    private boolean isClosed;

    private BarrierSession(Link link) {
        this.link = link;
    }

    /** Opens the session. Fails with {@link SqlFailure} if all places are taken. */
    static Future<BarrierSession> open(Context loop, Server leader) {
        return leader.connect(loop, new StartupPacket.StartupMessage(StartupPacket.VERSION, STARTUP).encode())
                .compose(link -> new BarrierSession(link).takePlace());
    }

    private Future<BarrierSession> takePlace() {
        link.listen(this);
        link.write(FrontendMessage.query(TAKE_PLACE));
        return ready.future()
                .compose(ignored ->
                        hasPlace ? Future.succeededFuture(this) : Future.failedFuture(new SqlFailure(NO_PLACE)))
                .onFailure(failure -> close());
    }

    /**
     * Completes when all WAL that was written before the call is decided. Fails after the timeout, or with the term. One at a time.
     *
     * @param usesSlots whether later leaders must also have the logical slots that exist now
     */
    Future<Void> barrier(Duration timeout, boolean usesSlots) {
        if (isClosed) {
            return Future.failedFuture("The session has ended");
        }
        ready = Promise.promise();
        readiesDue = 1;
        link.write(new Control.Start(
                        new Guards(false, true, true, usesSlots, false, false, false, Guards.Sequel.COMMIT),
                        timeout,
                        null)
                .encode()
                .appendBuffer(FrontendMessage.SYNC));
        return ready.future();
    }

    @Override
    public void received(Buffer bytes) {
        answers.add(bytes);
        while (answers.next()) {
            hasPlace |= answers.type() == 'D';
            if (answers.type() == 'E'
                    && BackendMessage.sqlState(answers.bytes()).equals(Replication.LOCAL_SLOT.sqlState())) {
                ready.tryFail(new SqlFailure(
                        Replication.LOCAL_SLOT)); // SQL on the replication connection has created the slot.
            } else if (answers.type() == 'Z' && --readiesDue == 0) {
                ready.tryComplete();
            }
        }
    }

    @Override
    public void closed() {
        isClosed = true;
        ready.tryFail("The session has ended");
    }

    void close() {
        isClosed = true;
        link.close();
    }
}
