package io.omnisql.session.sharing;

import io.omnisql.session.pool.PoolMachine;
import io.omnisql.session.pool.Ticket;
import io.omnisql.session.pool.Tie;
import io.omnisql.session.pool.Urgency;
import io.omnisql.session.server.Server;
import io.omnisql.session.wire.Stages;
import io.vertx.core.Context;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** The backends that the sessions of one event loop have at one server. It carries out what its {@link PoolMachine} decides. Event loop only. */
final class BackendPool {
    private static final Duration TICK = Duration.ofMillis(10);
    private static final int KNOWN_MAX = 1_000;

    /** While the server is full, each role may still try once in this time, because it may have a reserved place. */
    private static final Duration ROLE_INTERVAL = Duration.ofSeconds(1);

    private final long id = ThreadLocalRandom.current().nextLong();
    private final Context loop;
    private final Server server;
    private final BackendPools totals;
    private final PoolMachine<Lease, BackendRequest> machine = new PoolMachine<>();
    private final Map<String, Long> refusedRoles = new HashMap<>();
    private final Map<Map<String, String>, LastLogin> logins = new HashMap<>();
    private int backends;
    private int pinned;
    private boolean isDeciding;
    private boolean isTicking;

    BackendPool(Context loop, Server server, BackendPools totals) {
        this.loop = loop;
        this.server = server;
        this.totals = totals;
    }

    Server server() {
        return server;
    }

    /** What the pool knows of the logins with these startup parameters. */
    LastLogin lastLogin(Map<String, String> parameters) {
        if (logins.size() >= KNOWN_MAX && !logins.containsKey(parameters)) {
            logins.clear();
        }
        return logins.computeIfAbsent(parameters, _ -> new LastLogin(totals.frequentLogins()));
    }

    /** Serves the request, now or later. */
    void want(BackendRequest request) {
        long now = System.nanoTime();
        if (machine.isFull(now) && mayTry(request.role())) {
            tryNow(request);
        } else {
            machine.want(request, request.kind(), request.sinceNanos());
            if (request.urgency() != Urgency.NONE) {
                machine.hurry(request, now);
            }
            decide();
        }
    }

    /** Whether the server may have a place for this role. */
    boolean mayTry(String role) {
        Long refused = refusedRoles.get(role);
        return !isFull() || refused == null || System.nanoTime() - refused > ROLE_INTERVAL.toNanos();
    }

    /** Starts a backend out of turn, if the server has a place. */
    void tryNow(BackendRequest request) {
        noteRefusal(request.role(), System.nanoTime());
        request.start(new Ticket(id, Ticket.Mode.TRY, Duration.ZERO, request.urgency()));
    }

    /** Takes the request out of the queue, and returns whether it was there. */
    boolean withdraw(BackendRequest request) {
        return machine.withdraw(request);
    }

    /** The start of a request has ended without a refusal. The lease is null if it has failed. */
    void started(BackendRequest request, @Nullable Lease lease) {
        if (lease != null && lease.admitted().isReserved()) {
            refusedRoles.remove(request.role());
        }
        machine.started(request, lease != null && !lease.admitted().isReserved());
        decide();
    }

    /** The server had no place for the request. */
    void refused(BackendRequest request) {
        long now = System.nanoTime();
        noteRefusal(request.role(), now);
        machine.refused(request, now);
    }

    private void noteRefusal(String role, long now) {
        if (refusedRoles.size() >= KNOWN_MAX && !refusedRoles.containsKey(role)) {
            refusedRoles.clear();
        }
        refusedRoles.put(role, now);
    }

    boolean isFull() {
        return machine.isFull(System.nanoTime());
    }

    int backends() {
        return backends;
    }

    /** The number of backends whose sessions are idle and pinned. */
    int pinned() {
        return pinned;
    }

    void added() {
        backends++;
        totals.countBackends(1);
    }

    void idle(Lease lease, @Nullable SessionKind kind, Tie tie) {
        countPinned(tie, 1);
        machine.idle(lease, kind, tie, System.nanoTime());
        decide();
    }

    void busy(Lease lease, Tie tie) {
        countPinned(tie, -1);
        machine.busy(lease, tie);
    }

    private void countPinned(Tie tie, int change) {
        pinned += tie == Tie.PINNED ? change : 0;
    }

    void ended() {
        backends--;
        totals.countBackends(-1);
        machine.ended();
        decide();
    }

    void claimed(Duration waited) {
        machine.claimed(waited, System.nanoTime());
        decide();
    }

    /** Decisions cause further inputs, which the outermost call takes into account. */
    void decide() {
        if (isDeciding || !machine.dependsOnTime()) {
            return;
        }
        isDeciding = true;
        try {
            for (var decision = machine.next(System.nanoTime());
                    decision != null;
                    decision = machine.next(System.nanoTime())) {
                carryOut(decision);
            }
        } finally {
            isDeciding = false;
        }
        if (!isTicking && machine.dependsOnTime()) {
            isTicking = true;
            long _ = Stages.schedule(loop, TICK, () -> {
                isTicking = false;
                decide();
            });
        }
    }

    private void carryOut(PoolMachine.Decision<Lease, BackendRequest> decision) {
        switch (decision) {
            case PoolMachine.Start(BackendRequest request, Ticket.Mode mode, Duration waited) ->
                request.start(new Ticket(id, mode, waited, request.urgency()));
            case PoolMachine.Reuse(BackendRequest request, Lease lease) -> {
                lease.retain();
                lease.takeFromHolder();
                request.adopt(lease);
            }
            case PoolMachine.Close(Lease lease) -> {
                lease.takeFromHolder();
                lease.target().close(true);
            }
            case PoolMachine.Survey(Lease lease) -> lease.survey();
        }
    }
}
