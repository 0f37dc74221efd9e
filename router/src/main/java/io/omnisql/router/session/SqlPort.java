package io.omnisql.router.session;

import io.micrometer.core.instrument.Gauge;
import io.omnisql.base.concurrent.Periodic;
import io.omnisql.base.hba.HbaFile;
import io.omnisql.base.hba.HbaRules;
import io.omnisql.postgres.admission.ClientNetwork;
import io.omnisql.postgres.admission.PasswordAttempts;
import io.omnisql.postgres.admission.UnauthenticatedConnections;
import io.omnisql.postgres.login.LoginMachine;
import io.omnisql.postgres.login.RouterSecret;
import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.protocol.StartupPacket.CancelKey;
import io.omnisql.router.across.Gateway;
import io.omnisql.router.cancel.Cancellations;
import io.omnisql.router.pushdown.Analyzer;
import io.omnisql.router.snapshot.CommitBarrier;
import io.omnisql.router.state.Account;
import io.omnisql.router.state.Services;
import io.omnisql.router.state.SessionParameters;
import io.omnisql.router.state.Shared;
import io.omnisql.router.state.Targets;
import io.omnisql.router.state.Types;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Channel;
import io.omnisql.router.wire.Deadline;
import io.omnisql.router.wire.Memory;
import io.omnisql.router.wire.Tls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** The router's port for PostgreSQL clients. Each connection has a thread. Thread-safe. */
public final class SqlPort implements AutoCloseable {

    private static final Logger LOG = Logger.getLogger(SqlPort.class);
    private static final int UNAUTHENTICATED_MIN = 500;
    private static final int BACKLOG = 1_024;

    /** Where the port listens, how clients log in, and how many. Without {@code tls} it refuses encryption. */
    public record Access(
            InetSocketAddress address,
            @Nullable Tls tls,
            boolean isTlsRequired,
            RouterSecret secret,
            Optional<HbaFile> hbaFile,
            int clientsMax) {
        HbaRules rules() {
            return hbaFile.map(HbaFile::get).orElse(HbaRules.DEFAULT);
        }
    }

    private final Shared shared;
    private final Gateway gateway;
    private final RangeNames rangeNames;
    private final Access access;
    private final ThreadFactory threads =
            Thread.ofPlatform().name("client").daemon().factory();
    private final ServerSocketChannel server;
    private final PasswordAttempts attempts = new PasswordAttempts();
    private final UnauthenticatedConnections unauthenticated;
    private final Periodic periodic = new Periodic();
    private final Semaphore places;

    /** Opens the port. */
    public SqlPort(Services services, Access access) throws IOException {
        this.shared = new Shared(
                services,
                new Types(services),
                new Memory(),
                new CommitBarrier(services.catalog()),
                new Analyzer(services.engine()),
                Shared.Counts.in(services.metrics()));
        this.gateway = new Gateway(services.engine().listen());
        this.rangeNames = new RangeNames(services.catalog());
        this.access = access;
        this.unauthenticated = new UnauthenticatedConnections(Math.max(UNAUTHENTICATED_MIN, access.clientsMax));
        this.places = new Semaphore(access.clientsMax);
        this.server = ServerSocketChannel.open()
                .setOption(StandardSocketOptions.SO_REUSEADDR, true)
                .bind(access.address, BACKLOG);
        Gauge.builder("omnisql.router.connections", () -> access.clientsMax - places.availablePermits())
                .register(services.metrics());
        access.hbaFile.ifPresent(file -> file.watch(periodic));
        Thread.ofPlatform().name("sql-port").daemon().start(this::accept);
        LOG.infof("SQL port open: address=%s", access.address);
    }

    private void accept() {
        while (server.isOpen()) {
            try {
                SocketChannel tcp = server.accept();
                threads.newThread(() -> serve(tcp)).start();
            } catch (IOException e) {
                boolean _ = Deadline.after(Duration.ofSeconds(1)).pause();
            }
        }
    }

    private void serve(SocketChannel tcp) {
        try (tcp;
                Channel plain = Channel.overTcp(tcp)) {
            InetAddress address = tcp.socket().getInetAddress();
            var login = new Login(shared.services(), access, attempts, address, plain);
            try {
                Login.Admitted admitted = logIn(login, ClientNetwork.of(address));
                if (admitted != null) {
                    run(login.client(), admitted.account(), admitted.parameters());
                }
            } catch (SqlFailure e) {
                login.client().write(BackendMessage.fatal(e.error()));
                login.client().flush();
            }
        } catch (IOException e) {
            LOG.debugf("A client's connection has ended: cause=%s", e.getMessage());
        } catch (RuntimeException e) {
            LOG.error("A client's session has failed", e);
        }
    }

    /** Null for a cancel request. */
    private Login.@Nullable Admitted logIn(Login login, ClientNetwork network) throws IOException {
        Channel plain = login.client();
        UnauthenticatedConnections.Place place = unauthenticated.add(network, plain::close);
        var done = new CompletableFuture<Boolean>()
                .completeOnTimeout(false, LoginMachine.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        var _ = done.thenAccept(isInTime -> {
            if (!isInTime) {
                plain.close();
            }
        });
        try {
            return login.run(Deadline.after(LoginMachine.TIMEOUT));
        } finally {
            done.complete(true);
            boolean _ = place.leave();
        }
    }

    private void run(Channel client, Account account, Map<String, String> parameters) throws IOException {
        if (!places.tryAcquire()) {
            throw new SqlFailure(SqlState.TOO_MANY_CONNECTIONS, "sorry, too many clients already");
        }
        Cancellations cancellations = shared.services().cancellations();
        try (Backend control = shared.engine().open(parameters);
                var session = new Session(
                        shared,
                        gateway,
                        rangeNames,
                        client,
                        new Targets(shared, account, client, control),
                        new SessionParameters(control, parameters))) {
            CancelKey key = cancellations.register(session::cancel);
            try {
                client.write(
                        control.greeting().appendBuffer(key.announcement()).appendBuffer(BackendMessage.ready('I')));
                client.flush();
                session.serve();
            } finally {
                cancellations.unregister(key);
            }
        } finally {
            places.release();
        }
    }

    /** Takes no more connections. */
    @Override
    public void close() throws IOException {
        periodic.close();
        server.close();
    }
}
