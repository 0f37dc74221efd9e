package io.omnisql.session;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.session.cluster.Replication;
import io.omnisql.session.code.CodeCaches;
import io.omnisql.session.execution.RequestListener;
import io.omnisql.session.execution.RequestRunner;
import io.omnisql.session.execution.SessionsView;
import io.omnisql.session.memory.MemoryBudget;
import io.omnisql.session.server.Servers;
import io.omnisql.session.sharing.BackendPools;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** What all sessions of a node share. The defaults are the settings of a session that has changed none. Without pools,
 * each session has backends of its own. Thread-safe. */
record Shared(
        Servers servers,
        ClientSettings defaults,
        SessionRegistry registry,
        @Nullable BackendPools pools,
        CodeCaches code,
        SessionsView sessionsView,
        MemoryBudget memory,
        AtomicReference<RequestListener> listener) {
    Shared(
            Servers servers,
            ClientSettings defaults,
            SessionRegistry registry,
            MemoryBudget memory,
            @Nullable BackendPools pools) {
        this(
                servers,
                defaults,
                registry,
                pools,
                new CodeCaches(memory),
                new SessionsView(),
                memory,
                new AtomicReference<>(new RequestListener() {}));
    }

    RequestRunner.Node forRequests() {
        return new RequestRunner.Node(replication(), sessionsView, listener::get, defaults.replays());
    }

    Replication replication() {
        return servers.replication();
    }
}
