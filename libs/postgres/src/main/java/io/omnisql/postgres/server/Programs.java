package io.omnisql.postgres.server;

import io.omnisql.base.settings.PostgresVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Runs PostgreSQL's programs on this node's data. Used by one thread, which must live as long as PostgreSQL shall run. */
interface Programs extends AutoCloseable {
    /** The major version that the programs must have. */
    PostgresVersion version();

    /** The named pipe to which PostgreSQL writes its log. */
    Path logPipe();

    /** Where the lines of PostgreSQL's log go after the node has read them. */
    ServerLog.Sink logSink() throws IOException;

    /** Runs initdb. The data must not exist. A crash leaves no incomplete data. */
    void initialise() throws IOException;

    /** Starts PostgreSQL; returns before it accepts sessions. */
    void start() throws IOException;

    boolean isRunning() throws IOException;

    /** Makes a standby look for the file that requests its promotion. */
    void signalPromotion() throws IOException;

    /** Requests a fast shutdown and does not wait for it. */
    void signalShutdown() throws IOException;

    /** Stops PostgreSQL as in a crash, also one of an earlier run of the node. Returns when none of its processes is left. */
    void kill() throws IOException;

    boolean canRewind();

    /** Whether the installation has this library of PostgreSQL's contrib. In doubt it has not. */
    boolean hasContrib(String library);

    /** Runs pg_rewind against the server whose socket has this port in the socket folder. */
    void rewind(int port) throws IOException;

    /** The folder of the programs; empty if they are in another container. */
    Optional<Path> folder();

    /** Runs pg_upgrade into these data, with its output in {@code pg_upgrade.log} beside them. */
    void upgrade(PgUpgrade.Mode mode, Optional<Path> oldPrograms) throws IOException;

    @Override
    void close() throws IOException;
}
