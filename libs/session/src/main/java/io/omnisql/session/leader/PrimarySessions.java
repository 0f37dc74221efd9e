package io.omnisql.session.leader;

import io.omnisql.admin.SessionList;
import io.omnisql.admin.SessionQuery;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.login.Startup;
import io.omnisql.postgres.protocol.StartupPacket;
import io.omnisql.postgres.protocol.StartupPacket.CancelKey;
import io.omnisql.postgres.server.Names;
import io.omnisql.session.cluster.ClientSessions;
import io.omnisql.session.cluster.Primary;
import io.omnisql.session.cluster.ReadGrant;
import io.omnisql.session.cluster.ReadRequest;
import io.omnisql.session.cluster.Replication;
import io.omnisql.session.cluster.Term;
import io.omnisql.session.wire.Link;
import io.omnisql.session.wire.Sockets;
import io.omnisql.session.wire.Stages;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The client sessions of this node's primary. They end with its term. Thread-safe. */
public final class PrimarySessions implements ClientSessions {
    /** The application name of the superuser's sessions that only run the barriers of a replication connection. */
    public static final String BARRIERS = "omnisql-replication";

    /** The application name of the node's short sessions in a client's database. Those of the superuser are a {@link ChoreVisit}. */
    public static final String CHORE = "omnisql-admin";

    /** The startup parameter of a session that asks for one of the counted backends. */
    public static final String TICKET = Startup.OWN_PREFIX + "ticket";

    /** The startup parameter of a session that has a claim. It gets its backend before the grace period is over. */
    public static final String CLAIMANT = Startup.OWN_PREFIX + "claimant";

    private static final int CHORES_MAX = 2;
    private static final Duration CONFIRMATION_MAX = Duration.ofSeconds(5);

    private static final Executor THREADS = Thread::startVirtualThread;

    private final Semaphore chores = new Semaphore(CHORES_MAX);
    private final Replication replication;
    private final Sockets sockets;
    private final Gate gate;
    private @Nullable Tenure tenure;
    private final Nodes nodes;
    private volatile boolean isStopped;

    /** Decides whether a client's backend may start. */
    public interface Gate {
        /**
         * Returns the link for this StartupMessage, on the event loop.
         *
         * @param server stands for the current run of PostgreSQL
         * @param connect starts the backend
         */
        Future<Link> open(Context loop, Object server, Buffer startup, Supplier<Future<Link>> connect);
    }

    /** The sessions of all nodes. No method blocks. */
    public interface Nodes {
        /** Those that the query concerns, within a few seconds. */
        CompletionStage<SessionList> sessions(SessionQuery query);

        /** Completes when none has a claim left for this term. */
        CompletionStage<?> claimsEnded(Term term);
    }

    /** What the sessions of one term share. */
    record Tenure(
            Replication replication,
            Primary primary,
            Handover handover,
            AsynchronousCommits commits,
            GracePeriod grace,
            Drops drops,
            Listeners listeners,
            Set<PrimaryLink> links) {
        Tenure neverHeld() {
            return new Tenure(replication, primary, new Handover(), commits, grace, drops, listeners, links);
        }

        Tenure withoutAsynchronousCommits() {
            var none = new AsynchronousCommits(primary, replication.queries());
            return new Tenure(replication, primary, handover, none, grace, drops, listeners, links);
        }

        boolean isCurrent() {
            Primary current = replication.primary();
            return current != null && current.term().equals(primary.term());
        }
    }

    /** The caller must call {@link #clusterChanged} after each change of the primary. */
    public PrimarySessions(Replication replication, Sockets sockets, Gate gate, Nodes nodes) {
        this.nodes = nodes;
        this.gate = gate;
        this.replication = replication;
        this.sockets = sockets;
    }

    /** Opens a session with this StartupMessage, on the event loop. Fails if this node does not run the primary of that term. */
    public Future<Link> open(Context loop, long term, Buffer startup) {
        return open(loop, term, startup, false);
    }

    /** Like {@link #open}, for a client of another node. */
    Future<Link> openRelayed(Context loop, long term, Buffer startup) {
        return open(loop, term, startup, true);
    }

    private Future<Link> open(Context loop, long term, Buffer startup, boolean isRelayed) {
        Tenure current = tenure(term);
        if (current == null || current.handover().dismissal() != null) {
            return Future.failedFuture("This node does not run the primary of that term");
        }
        if (!current.grace().over().isDone()) {
            Map<String, String> parameters = Startup.ownParameters(startup);
            if (parameters.containsKey(CLAIMANT)) {
                current.grace().claimantArrived();
            } else if (parameters.containsKey(TICKET)) { // It could take the place that a claimant needs.
                return Stages.onLoop(loop, current.grace().over()).compose(_ -> open(loop, term, startup, isRelayed));
            }
        }
        String database = superusersDatabase(startup, CHORE);
        if (database == null || database.equals(Names.MAINTENANCE_DATABASE)) {
            return gate.open(
                    loop,
                    current.primary().term(),
                    startup,
                    () -> connect(loop, current, startup, isRelayed, ChoreVisit.none()));
        }
        ChoreVisit visit = ChoreVisit.start(replication.queries(), database, chores);
        return Future.fromCompletionStage(visit.begun(), loop)
                .compose(_ -> connect(loop, current, startup, isRelayed, visit))
                .onFailure(_ -> visit.end());
    }

    private Future<Link> connect(Context loop, Tenure current, Buffer startup, boolean isRelayed, ChoreVisit visit) {
        return sockets.connect(current.primary().socketAddress(), startup).map(postgres -> {
            var link = new PrimaryLink(loop, shareOf(startup, current), postgres, isRelayed, visit);
            current.links().add(link);
            if (isStopped || !current.isCurrent() || current.handover().dismissal() != null) {
                link.termEnded();
            }
            postgres.write(startup);
            return link;
        });
    }

    /**
     * Sessions for barriers go on during a hold, so that change feeds get the last writes. The messages of a WAL sender wait for such a
     * barrier anyway. A second one would hold the sender after each read, and its WAL would cause the next message.
     */
    private static Tenure shareOf(Buffer startup, Tenure current) {
        if (superusersDatabase(startup, BARRIERS) != null) {
            return current.neverHeld();
        }
        boolean isSender = Startup.asksForReplication(parametersWith("replication", startup));
        return isSender ? current.withoutAsynchronousCommits() : current;
    }

    /** The database of a session of the superuser with this application name; null for any other session. */
    private static @Nullable String superusersDatabase(Buffer startup, String application) {
        Map<String, String> parameters = parametersWith(application, startup);
        return Names.SUPERUSER.equals(parameters.get("user")) && application.equals(parameters.get("application_name"))
                ? parameters.getOrDefault("database", Names.SUPERUSER)
                : null;
    }

    /** The parameters of a StartupMessage that contains this text. Most do not, and are not decoded. */
    private static Map<String, String> parametersWith(String text, Buffer startup) {
        return startup.toString(StandardCharsets.ISO_8859_1).contains(text)
                        && StartupPacket.decode(startup.slice(Integer.BYTES, startup.length()))
                                instanceof StartupPacket.StartupMessage message
                ? message.parameters()
                : Map.of();
    }

    /** Cancels the statement of a backend. Completes when PostgreSQL has handled the request. */
    public Future<Void> cancel(long term, CancelKey key) {
        Tenure current = tenure(term);
        return current == null
                ? Future.succeededFuture()
                : Sockets.sendOnly(sockets.connect(current.primary().socketAddress()), key.request());
    }

    /** Completes when the primary of this term shows all commits that are decided now, or at once if it has ended. */
    Future<?> confirmCommits(Context loop, long term) {
        if (tenure(term) == null) {
            return Future.succeededFuture();
        }
        long deadline = System.nanoTime() + CONFIRMATION_MAX.toNanos();
        var read = new ReadRequest(ReadLevel.LINEARIZABLE, 0, Duration.ZERO, deadline);
        return Stages.onLoop(loop, replication.awaitRead(read)).expecting(ReadGrant.Local.class::isInstance);
    }

    /** Ends the sessions of a term that is over, and begins the grace period of a new one. */
    public synchronized void clusterChanged() {
        if (tenure != null && (isStopped || !tenure.isCurrent())) {
            tenure.links().forEach(PrimaryLink::termEnded);
            tenure = null;
        }
        Primary primary = replication.primary();
        if (tenure == null && primary != null && !isStopped) {
            begin(primary);
        }
    }

    private void begin(Primary primary) {
        var commits = new AsynchronousCommits(primary, replication.queries());
        var grace = new GracePeriod(replication.terms().before(primary.term().id()), replication.electionTimeout());
        Set<PrimaryLink> links = ConcurrentHashMap.newKeySet();
        tenure = new Tenure(
                replication, primary, new Handover(), commits, grace, new Drops(primary), new Listeners(), links);
        var _ = grace.over().thenRun(() -> links.forEach(PrimaryLink::graceEnded));
        grace.endAfter(CompletableFuture.completedFuture(primary.term()).thenComposeAsync(nodes::claimsEnded, THREADS));
    }

    /** The node stops while its term lasts. The sessions of other nodes end as with a term, so that their clients move on. */
    public void stop() {
        isStopped = true;
        clusterChanged();
    }

    /** Completes when the transactions that are open now have ended. */
    public synchronized CompletionStage<Void> openTransactionsEnded() {
        Set<PrimaryLink> links = tenure == null ? Set.of() : tenure.links();
        return CompletableFuture.allOf(links.stream()
                .flatMap(link -> link.standing().openTransaction().stream())
                .map(Standing.OpenTransaction::ended)
                .toArray(CompletableFuture[]::new));
    }

    @Override
    public CompletionStage<Void> hold(Primary primary) {
        return pause(primary, new CompletableFuture<>());
    }

    @Override
    public CompletionStage<Void> pause(Primary primary, CompletionStage<Void> end) {
        Tenure current = tenure(primary.term().id());
        return current == null
                ? CompletableFuture.completedFuture(null)
                : current.handover().pause(end);
    }

    @Override
    public CompletionStage<List<SessionList.Session>> lastingWork(Primary primary) {
        return inBackground(primary, current -> new OpenWork(current, nodes::sessions).lasting());
    }

    @Override
    public CompletionStage<List<SessionList.Session>> settle(
            Primary primary, CompletionStage<Void> end, Duration limit) {
        return inBackground(primary, current -> new OpenWork(current, nodes::sessions).settle(end, limit));
    }

    @Override
    public CompletionStage<Void> dismiss(Primary primary) {
        Tenure current = tenure(primary.term().id());
        return current == null
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.runAsync(new Dismissal(current)::run, THREADS);
    }

    private interface Search {
        List<SessionList.Session> in(Tenure current) throws IOException;
    }

    private CompletionStage<List<SessionList.Session>> inBackground(Primary primary, Search search) {
        Tenure current = tenure(primary.term().id());
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return current == null ? List.of() : search.in(current);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                THREADS);
    }

    private synchronized @Nullable Tenure tenure(long term) {
        clusterChanged();
        return tenure != null && tenure.primary().term().id() == term ? tenure : null;
    }
}
