package io.omnisql.node.session;

import io.omnisql.node.replication.Replication;
import io.omnisql.node.session.backend.Servers;
import io.omnisql.node.session.routing.ClientSettings;
import io.omnisql.node.session.routing.MemoryBudget;

/** What all sessions of a node share. Thread-safe. */
final class Shared {
    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

    private final Servers servers;
    private final ClientSettings defaults;
    private final SessionRegistry registry;
    private final MemoryBudget statementMemory = new MemoryBudget(HEAP_BYTES / 6);

    /** A request takes several times its size until it is answered. */
    private final MemoryBudget requestMemory = new MemoryBudget(HEAP_BYTES / 10);

    private volatile RequestListener listener = RequestListener.NONE;

    Shared(Servers servers, ClientSettings defaults, SessionRegistry registry) {
        this.servers = servers;
        this.defaults = defaults;
        this.registry = registry;
    }

    Servers servers() {
        return servers;
    }

    Replication replication() {
        return servers.replication();
    }

    /** The settings of a session that has changed none. */
    ClientSettings defaults() {
        return defaults;
    }

    SessionRegistry registry() {
        return registry;
    }

    MemoryBudget statementMemory() {
        return statementMemory;
    }

    MemoryBudget requestMemory() {
        return requestMemory;
    }

    RequestListener listener() {
        return listener;
    }

    void setListener(RequestListener next) {
        listener = next;
    }
}
