package io.omnisql.router.catalog;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.postgres.login.RouterSecret;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.protocol.StartupPacket;
import io.omnisql.postgres.server.Names;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Channel;
import io.omnisql.router.wire.HostLookup;
import io.omnisql.router.wire.Row;
import io.omnisql.router.wire.SecretProof;
import io.omnisql.router.wire.Tls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Opens sessions in the groups. Thread-safe. */
public final class Groups {
    private static final Logger LOG = Logger.getLogger(Groups.class);
    private static final Duration CONNECT_MAX = Duration.ofSeconds(3);
    private static final Duration LOGIN_MAX = Duration.ofSeconds(20);
    private static final Duration SHARED_MAX = Duration.ofSeconds(20);

    /** While a group has no leader at all, few new sessions wait for its nodes that do not answer. */
    private static final Duration SEARCH_PAUSE = Duration.ofSeconds(30);

    /** The longest that a session of the router itself waits for a group that sends nothing. */
    private static final Duration SILENCE_MAX = Duration.ofMinutes(30);

    private static final String IDENTITY = """
            /* omnisql: read_level=local */ SELECT format, database, number, coalesce(pg_catalog.obj_description(tableoid, 'pg_class'), '0')
            FROM omnisql.identity""";

    /** Statements in a session. */
    public interface Work<T> {
        /** Runs them. */
        T run(Backend session) throws IOException;
    }

    private static final class Group {
        private final ReentrantLock lock = new ReentrantLock(true);
        private volatile int preferred;
        private volatile long nextSearchNanos = System.nanoTime();
        private volatile long revision;
        private volatile boolean isUp = true;
        private @Nullable Backend shared;
    }

    private final SecretProof proof;
    private final @Nullable Tls tls;
    private final @Nullable PostgresVersion version;
    private final Map<Integer, Group> groups = new ConcurrentHashMap<>();
    private final AtomicReference<@Nullable String> database = new AtomicReference<>();
    private volatile Map<Integer, List<InetSocketAddress>> addresses;

    /** Without {@code tls} the connections are unencrypted. */
    public Groups(Map<Integer, List<InetSocketAddress>> addresses, RouterSecret secret, @Nullable Tls tls) {
        this(addresses, new SecretProof(secret), tls, null);
    }

    private Groups(
            Map<Integer, List<InetSocketAddress>> addresses,
            SecretProof proof,
            @Nullable Tls tls,
            @Nullable PostgresVersion version) {
        this.addresses = addresses;
        this.proof = proof;
        this.tls = tls;
        this.version = version;
    }

    /** The same groups with sessions of their own. One with another version of PostgreSQL is not available; null admits all. */
    public Groups requiring(@Nullable PostgresVersion required) {
        return new Groups(addresses, proof, tls, required);
    }

    /** The format of a group on this session's server. Routers that know only PostgreSQL 17 do not check the version, but refuse format 2. */
    public static int formatOf(Backend session) {
        return session.majorVersion() == PostgresVersion.V17.major() ? 1 : 2;
    }

    /** Closes the sessions of {@link #ask}, which no thread may be using. */
    public void closeSessions() {
        groups.values().forEach(group -> Optional.ofNullable(group.shared).ifPresent(Backend::close));
    }

    /** Uses these addresses of nodes from now on. */
    public void setAddresses(Map<Integer, List<InetSocketAddress>> changed) {
        addresses = changed;
    }

    /** The numbers of the groups that have an address, in ascending order. */
    public List<Integer> configured() {
        return addresses.keySet().stream().sorted().toList();
    }

    /** Whether the group has answered the router's last question. */
    public boolean isUp(int number) {
        return addresses.containsKey(number) && group(number).isUp;
    }

    /** The revision that the group had when it was last seen; 0 if it never was. Each new session reads it, without a leader. */
    public long revision(int number) {
        return group(number).revision;
    }

    /** The group has at least this revision. */
    public void noteRevision(int number, long revision) {
        group(number).revision = revision;
    }

    /** Opens a session for a client. Throws {@link SqlFailure}, with 57P03 if no node of the group takes it. */
    public Backend openForClient(int number, String role) {
        return openForClient(number, role, Map.of());
    }

    /** Like {@link #openForClient(int, String)}, with the values to which RESET returns. */
    public Backend openForClient(int number, String role, Map<String, String> defaults) {
        var settings = new HashMap<>(defaults);
        settings.putAll(Modes.ROUTED);
        return open(number, role, settings, Duration.ZERO, true);
    }

    /** Opens a session of an ordinary role for the router's own statements. */
    public Backend openAs(int number, String role) {
        return open(number, role, Modes.OWN, SILENCE_MAX, true);
    }

    /** Opens a session of the superuser. */
    public Backend openSystem(int number) {
        return open(number, Names.SUPERUSER, Modes.system(), SILENCE_MAX, true);
    }

    /** Opens a session of the superuser in a cluster that may not be a group yet. */
    public Backend openUnchecked(int number) {
        return open(number, Names.SUPERUSER, Modes.system(), SILENCE_MAX, false);
    }

    /** Runs short statements of the superuser in a session that all threads share. They may run twice. */
    @CanIgnoreReturnValue
    public <T> T ask(int number, Work<T> work) {
        Group group = group(number);
        try {
            if (!group.lock.tryLock(SHARED_MAX.toSeconds(), TimeUnit.SECONDS)) {
                throw unavailable(number, "it answers too slowly");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unavailable(number, "the router stops");
        }
        try {
            T result = askShared(number, group, work);
            group.isUp = true;
            return result;
        } catch (SqlFailure e) {
            group.isUp = !e.error().sqlState().equals(SqlState.CANNOT_CONNECT_NOW);
            throw e;
        } finally {
            group.lock.unlock();
        }
    }

    /** Like {@link #ask}, in the first of these groups that answers. */
    public <T> T askAny(List<Integer> numbers, Work<T> work) {
        SqlFailure failure = unavailable(Layout.FIRST_GROUP, "no group is known");
        for (int number : numbers.stream()
                .sorted(Comparator.comparing(each -> !isUp(each)))
                .toList()) {
            try {
                return ask(number, work);
            } catch (SqlFailure e) {
                failure = e;
            }
        }
        throw failure;
    }

    private <T> T askShared(int number, Group group, Work<T> work) {
        while (true) {
            Backend session = group.shared;
            boolean isNew = session == null || session.isClosed();
            if (session == null || isNew) {
                session = open(number, Names.SUPERUSER, Modes.system(), SHARED_MAX, true);
                group.shared = session;
            }
            try {
                return work.run(session);
            } catch (SqlFailure e) {
                if (e.error().sqlState().equals(SqlState.CANNOT_CONNECT_NOW)) {
                    session.close(); // Another node may have a leader.
                }
                throw e;
            } catch (IOException e) {
                if (isNew || e instanceof SocketTimeoutException) {
                    throw unavailable(number, e.getMessage());
                }
            } finally {
                session.rollBack();
            }
        }
    }

    private Group group(int number) {
        return groups.computeIfAbsent(number, ignored -> new Group());
    }

    private Backend open(int number, String role, Map<String, String> settings, Duration silence, boolean isChecked) {
        var startup = new HashMap<>(settings);
        startup.putAll(Map.of("user", role, "database", Names.DATABASE, RouterSecret.PARAMETER, "on"));
        List<InetSocketAddress> nodes = addresses.getOrDefault(number, List.of());
        Group group = group(number);
        int first = group.preferred;
        String cause = "this router has no address for it";
        Backend leaderless = null; // It still answers local reads.
        for (int i = 0; i < nodes.size(); i++) {
            int position = (first + i) % nodes.size();
            try {
                Backend session = Backend.open(() -> dial(nodes.get(position)), startup, proof);
                prepare(session, isChecked ? number : 0, silence);
                if (!session.greetsAsStandby()) {
                    group.preferred = position;
                    if (leaderless != null) {
                        leaderless.close();
                    }
                    return session;
                }
                if (leaderless != null) {
                    session.close();
                    continue;
                }
                group.preferred = position;
                leaderless = session;
                if (!beginsSearch(group)) {
                    break;
                }
                cause = "it has no leader";
            } catch (IOException e) {
                cause = e.getMessage();
            } catch (SqlFailure e) {
                if (leaderless == null && !e.error().sqlState().startsWith("57")) {
                    throw e;
                }
                cause = e.error().message();
            }
            LOG.debugf("A node takes no session: group=%d address=%s cause=%s", number, nodes.get(position), cause);
        }
        if (leaderless == null) {
            throw unavailable(number, cause);
        }
        return leaderless;
    }

    private static boolean beginsSearch(Group group) {
        long now = System.nanoTime();
        if (now - group.nextSearchNanos < 0) {
            return false;
        }
        group.nextSearchNanos = now + SEARCH_PAUSE.toNanos();
        return true;
    }

    /** With a wrong address, a transaction's outcome would be looked up in the wrong group. */
    private void prepare(Backend session, int number, Duration silence) throws IOException {
        try {
            if (version != null && session.majorVersion() != version.major()) {
                throw new IOException(
                        "it runs PostgreSQL %d, and this router %s. Complete the upgrade, or correct omnisql.router.postgres.version"
                                .formatted(session.majorVersion(), version));
            }
            if (number != 0) {
                Row identity = session.execute(IDENTITY).getFirst();
                database.compareAndSet(null, identity.text(1));
                if (identity.number(0) != formatOf(session)) {
                    throw new IOException("it has format " + identity.number(0) + ", which this router does not know");
                }
                if (!identity.text(1).equals(database.get()) || identity.number(2) != number) {
                    throw new IOException("its address leads to another group or database");
                }
                noteRevision(number, identity.number(3));
            }
            session.channel().setTimeout(silence);
        } catch (IOException | SqlFailure e) {
            session.close();
            throw new IOException(e.getMessage(), e);
        }
    }

    private Channel dial(InetSocketAddress node) throws IOException {
        SocketChannel tcp = SocketChannel.open();
        try {
            var resolved = new InetSocketAddress(HostLookup.address(node.getHostString(), LOGIN_MAX), node.getPort());
            tcp.socket().connect(resolved, (int) CONNECT_MAX.toMillis());
            Channel plain = Channel.overTcp(tcp);
            plain.setTimeout(LOGIN_MAX);
            if (tls == null) {
                return plain;
            }
            plain.write(StartupPacket.SslRequest.encode());
            plain.flush();
            if (plain.readByte() != 'S') {
                throw new IOException("the node has no TLS");
            }
            return plain.encrypted(socket -> tls.connect(socket, node.getHostString()));
        } catch (IOException e) {
            tcp.close();
            throw e;
        }
    }

    /** The error for a group that has done nothing because it cannot be reached. */
    public static SqlFailure unavailable(int number, @Nullable String cause) {
        return new SqlFailure(SqlState.CANNOT_CONNECT_NOW, "group " + number + " is not available: " + cause);
    }
}
