package io.omnisql.session;

import io.omnisql.admin.SessionList;
import io.omnisql.admin.SessionQuery;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.protocol.StartupPacket.CancelKey;
import io.omnisql.session.state.LostLocks;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of this node's own clients, and their keys for cancelling. The first byte of a key's secret names the node, so that any
 * node can pass a CancelRequest on. That leaves 24 random bits, so the number of guesses for a process id is limited. Thread-safe.
 */
final class SessionRegistry {
    private static final int RANDOM_BITS = 24;
    private static final int NODE_MAX = 255;
    private static final int GUESSES_PER_SECOND_MAX = 10;

    /** Connections beyond the limit, for superusers. It is PostgreSQL's default of superuser_reserved_connections. */
    private static final int RESERVED = 3;

    private final int clientsMax;
    private final int node;
    private final SecureRandom random = new SecureRandom();
    private final Map<Session, @Nullable CancelKey> keys = new HashMap<>();
    private final Map<Session, Name> names = new HashMap<>();
    private final Set<Session> inReserve = new HashSet<>();
    private final Map<CancelKey, Session> byKey = new HashMap<>();
    /** Wrong keys in the current second, by the hash of their process id. */
    private final int[] guesses = new int[1 << 10];

    private final LostLocks lostLocks = new LostLocks();

    private long guessesSecond;
    private int clients;
    private volatile Function<SessionQuery, CompletionStage<SessionList>> cluster =
            query -> SessionListing.of(this, "", query).thenApply(own -> new SessionList(own, List.of()));
    private volatile boolean refusesLogins;
    private volatile boolean isDraining;
    private volatile boolean isStopping;

    /**
     * How others refer to an open session.
     *
     * @param loginPid null for a client within this process
     */
    record Name(String id, @Nullable Integer loginPid) {}

    /** @param clientsMax the limit for clients of the SQL port */
    SessionRegistry(NodeId self, int clientsMax) {
        this.clientsMax = clientsMax;
        this.node = self.value() > 0 && self.value() <= NODE_MAX ? (int) self.value() : 0;
    }

    /** The node that has issued the key; null if its id is too large to be named. */
    static @Nullable NodeId issuer(CancelKey key) {
        int named = key.secret() >>> RANDOM_BITS;
        return named == 0 ? null : new NodeId(named);
    }

    /** Returns false if even the reserved connections are taken. */
    synchronized boolean add(Session session) {
        if (!session.isLocal() && isFull()) {
            return false;
        }
        if (!session.isLocal() && clients - inReserve.size() >= clientsMax) {
            inReserve.add(session);
        }
        clients += session.isLocal() ? 0 : 1;
        keys.put(session, null);
        return true;
    }

    synchronized void remove(Session session) {
        if (keys.containsKey(session)) {
            byKey.remove(keys.remove(session));
            inReserve.remove(session);
            names.remove(session);
            clients -= session.isLocal() ? 0 : 1;
            notifyAll();
        }
    }

    synchronized boolean isFull() {
        return clients - RESERVED >= clientsMax;
    }

    /** Whether the session has a reserved connection, which only a superuser may keep. */
    synchronized boolean isInReserve(Session session) {
        return inReserve.contains(session);
    }

    synchronized int clients() {
        return clients;
    }

    synchronized CancelKey issueKey(Session session, int processId) {
        CancelKey key;
        do {
            key = new CancelKey(processId, node << RANDOM_BITS | random.nextInt(1 << RANDOM_BITS));
        } while (byKey.putIfAbsent(key, session) != null);
        keys.put(session, key);
        String id = session.targets().roleId() + "-" + HexFormat.of().toHexDigits(random.nextLong());
        names.put(session, new Name(id, session.isLocal() ? null : processId));
        return key;
    }

    /** Sets the way to the sessions of all nodes. Until then a query reaches only these. */
    void reachClusterWith(Function<SessionQuery, CompletionStage<SessionList>> all) {
        cluster = all;
    }

    /** Asks all nodes. Completes within a few seconds. */
    CompletionStage<SessionList> askCluster(SessionQuery query) {
        return cluster.apply(query);
    }

    /** The open sessions that the query concerns. */
    synchronized Map<Session, Name> find(SessionQuery query) {
        return names.entrySet().stream()
                .filter(named -> query.matches(named.getValue().id, named.getValue().loginPid))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /** Cancels the request of the session with this key, and tells whether there is one. The future completes on the session's event loop. */
    Future<Boolean> cancel(CancelKey key) {
        Session session = find(key);
        if (session == null) {
            return Future.succeededFuture(false);
        }
        Promise<Boolean> handled = Promise.promise();
        session.context().runOnContext(ignored -> session.cancel().map(true).onComplete(handled));
        return handled.future();
    }

    private synchronized @Nullable Session find(CancelKey key) {
        long second = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime());
        if (second != guessesSecond) {
            guessesSecond = second;
            Arrays.fill(guesses, 0);
        }
        int bucket = Math.floorMod(key.processId(), guesses.length);
        Session session = guesses[bucket] < GUESSES_PER_SECOND_MAX ? byKey.get(key) : null;
        guesses[bucket] += session == null ? 1 : 0;
        return session;
    }

    /** Runs the action for each session, on its event loop. */
    void forEach(Consumer<Session> action) {
        all().forEach(session -> session.context().runOnContext(ignored -> action.accept(session)));
    }

    /** Runs the action for some sessions, on their event loops, and completes after that. */
    Future<?> visit(Predicate<Session> isWanted, Consumer<Session> action) {
        return ask(isWanted, session -> {
            action.accept(session);
            return Future.succeededFuture();
        });
    }

    /** The same for an action that takes time. */
    Future<?> ask(Predicate<Session> isWanted, Function<Session, Future<Void>> action) {
        return Future.join(all().stream()
                .filter(isWanted)
                .map(session -> {
                    Promise<Void> done = Promise.promise();
                    session.context().runOnContext(_ -> action.apply(session).onComplete(done));
                    return done.future();
                })
                .toList());
    }

    LostLocks lostLocks() {
        return lostLocks;
    }

    synchronized List<Session> all() {
        return List.copyOf(keys.keySet());
    }

    boolean isDraining() {
        return isDraining;
    }

    boolean admitsLogins() {
        return !refusesLogins && !isDraining;
    }

    /** Unlike a drain, this lets the sessions go on. */
    void refuseLogins() {
        refusesLogins = true;
    }

    boolean isStopping() {
        return isStopping;
    }

    /** Makes the clients of the SQL port leave after their transaction, or reverses that. */
    void drain(boolean drain) {
        isDraining = drain;
        forEach(session -> session.handle(() -> {}));
    }

    /** Makes all sessions end after their request. */
    void stop() {
        isStopping = true;
        forEach(session -> session.handle(() -> {}));
    }

    /** Blocks until the SQL port has no clients, or the time is over. */
    void awaitNoClients(Duration timeout) throws InterruptedException {
        awaitZero(() -> clients, timeout);
    }

    /** Blocks until there are no sessions, or the time is over. */
    void awaitNoSessions(Duration timeout) throws InterruptedException {
        awaitZero(keys::size, timeout);
    }

    private synchronized void awaitZero(IntSupplier count, Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (count.getAsInt() > 0 && deadline - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
        }
    }
}
