package io.omnisql.postgres.server;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.jboss.logging.Logger;

/** Adds to the logs what only the node knows about clients: PostgreSQL sees a Unix socket, and several backends for one client. Thread-safe. */
public final class ClientLog {
    static final String CONNECTIONS = "log_connections";
    static final String DISCONNECTIONS = "log_disconnections";

    private static final Logger LOG = Logger.getLogger(ClientLog.class);
    private static final Pattern LINE_BREAKING = Pattern.compile("[\\p{Cntrl}\\v]");

    private record Client(String address, long number) {}

    private final Map<Integer, Client> byProcess = new ConcurrentHashMap<>();
    private final AtomicLong registrations = new AtomicLong();
    private volatile boolean logsConnections;
    private volatile boolean logsDisconnections;

    void configure(Map<String, String> parameters) {
        logsConnections = PostgresParameters.isOn(parameters, CONNECTIONS);
        logsDisconnections = PostgresParameters.isOn(parameters, DISCONNECTIONS);
    }

    /** Puts the address into the lines of this backend, until the result is run or another client gets the process id. */
    public Runnable register(int processId, String address) {
        var client = new Client(address, registrations.incrementAndGet());
        byProcess.put(processId, client);
        return () -> byProcess.remove(processId, client);
    }

    /** The number of clients' backends that have completed their login. */
    public long registrations() {
        return registrations.get();
    }

    Optional<String> addressOf(int processId) {
        return Optional.ofNullable(byProcess.get(processId)).map(Client::address);
    }

    /** A client has proved its identity. The result must be run when it disconnects. */
    public Runnable authenticated(String host, int port, String role, String database) {
        String client = "host=" + host + " port=" + port + " user=" + role + " database=" + database;
        long startNanos = System.nanoTime();
        if (logsConnections) {
            LOG.infof("Connection authenticated: %s", oneLine(client));
        }
        return () -> {
            if (logsDisconnections) {
                LOG.infof(
                        "Connection closed: %s millis=%d",
                        oneLine(client), TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
            }
        };
    }

    /** The node has refused a login. */
    public void refused(String host, int port, String cause) {
        if (logsConnections) {
            LOG.infof("Connection refused: host=%s port=%d cause=%s", host, port, oneLine(cause));
        }
    }

    private static String oneLine(String text) {
        return LINE_BREAKING.matcher(text).replaceAll("?");
    }
}
