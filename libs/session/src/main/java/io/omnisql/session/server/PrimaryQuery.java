package io.omnisql.session.server;

import io.omnisql.base.concurrent.Blocking;
import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.StartupPacket;
import io.omnisql.postgres.protocol.StartupPacket.StartupMessage;
import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.server.Superuser;
import io.omnisql.session.plan.Site;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Runs a query of the node itself on the primary, whichever node has that. It keeps one session of the superuser. Thread-safe. */
public final class PrimaryQuery {
    private static final Duration ANSWER_MAX = Duration.ofSeconds(3);

    private final Context loop;
    private final Servers servers;

    /** The session while it has no query. Event loop only. */
    private @Nullable Target idle;

    /** Opens nothing yet. */
    public PrimaryQuery(Vertx vertx, Servers servers) {
        this.loop = vertx.getOrCreateContext();
        this.servers = servers;
    }

    /** Returns the first row as text. Blocks. */
    public List<@Nullable String> row(String sql, String... values) throws IOException {
        Server server = servers.at(Site.LEADER);
        if (server == null) {
            throw new IOException("There is no primary");
        }
        Buffer query = FrontendMessage.run(sql, Arrays.<@Nullable String>asList(values))
                .appendBuffer(FrontendMessage.SYNC);
        var answer = new CompletableFuture<Answer>();
        loop.runOnContext(_ -> {
            var _ = ask(server, query).onComplete(answer::complete, answer::completeExceptionally);
        });
        return Blocking.await(answer, ANSWER_MAX, "The primary has not answered").all('D').stream()
                .findFirst()
                .map(BackendMessage::texts)
                .orElseThrow(() -> new IOException("The primary has returned no row"));
    }

    private Future<Answer> ask(Server server, Buffer query) {
        Target kept = idle;
        if (kept != null && kept.loss() == null && kept.server().equals(server)) {
            idle = null;
            return kept.call(query, 1, ANSWER_MAX).onSuccess(_ -> keep(kept));
        }
        var target = new Target(loop, server, Runnable::run);
        return target.open(startup(), query, ANSWER_MAX).onSuccess(_ -> keep(target));
    }

    private void keep(Target target) {
        if (idle != null) {
            idle.close(true);
        }
        idle = target;
    }

    private static Buffer startup() {
        var parameters = new HashMap<>(Superuser.SETTINGS);
        parameters.put("user", Names.SUPERUSER);
        parameters.put("database", Names.MAINTENANCE_DATABASE);
        parameters.put("client_encoding", "UTF8");
        return new StartupMessage(StartupPacket.VERSION, parameters).encode();
    }
}
