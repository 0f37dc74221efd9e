package io.omnisql.node.replication.engine;

import io.omnisql.base.concurrent.Idleness;
import io.omnisql.base.concurrent.Periodic;
import io.omnisql.base.health.Warning;
import io.omnisql.node.postgres.guard.SettingGrants;
import io.omnisql.node.replication.damage.DamageChecks;
import io.omnisql.node.replication.role.RoleMachine;
import io.omnisql.session.cluster.FailureCauses;
import io.omnisql.session.cluster.Replication;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Creates and runs the checks of this node's PostgreSQL: its health, its files, and what clients do to it. */
final class BackgroundChecks implements AutoCloseable {
    private static final Duration END_MAX = Duration.ofSeconds(2);
    private static final Duration GRANTS_PERIOD = Duration.ofSeconds(2);

    private final Periodic periodic = new Periodic();
    private final NodeLog log;
    private final LocalDatabase database;
    private final HealthCheck health;
    private final LogicalReplicationGuards guards;
    private final ClientGuards clientGuards;
    private final CollationCheck collations;
    private final Periodic.Task granting;
    private final LimitsCheck limits;
    private final DamageChecks damage;

    BackgroundChecks(Replicator.Parts parts, NodeLog log, LocalDatabase database, RoleMachine machine) {
        this.log = log;
        this.database = database;
        this.health = new HealthCheck(
                parts.server(), database, log.progress(), machine::activity, parts.replica()::isOverloaded);
        this.guards = new LogicalReplicationGuards(parts.server(), database);
        this.clientGuards = new ClientGuards(parts.server(), database, log.progress());
        this.collations = new CollationCheck(
                parts.server(),
                database,
                () -> log.status().configuration().replicas().size() > 1);
        var grants = new SettingGrants(parts.server().queries());
        this.granting = () -> grants.complete(database.primary());
        this.limits = new LimitsCheck(parts, log, database, machine);
        this.damage = new DamageChecks(
                new NodeUnderCheck(parts, log, database),
                parts.server(),
                database.damage(),
                parts.peers(),
                parts.checks());
    }

    void start(LongSupplier catalogVersion, Idleness idleness) {
        health.start(periodic, catalogVersion);
        collations.start(periodic, catalogVersion);
        database.minorVersion()
                .start(
                        periodic,
                        () -> database.primary() != null ? database.primary() : database.standby(),
                        catalogVersion);
        periodic.start("setting-grants", GRANTS_PERIOD, granting);
        limits.start(periodic);
        damage.start(periodic);
        guards.start(periodic, idleness);
        clientGuards.start(periodic);
    }

    /** The most serious problem that the checks or the last step of the role have found. */
    Optional<String> problem(@Nullable String roleFailure) {
        return damage.mark()
                .problem()
                .or(() -> versionProblem(roleFailure))
                .or(() -> health.problem(roleFailure))
                .or(collations::problem);
    }

    /** A node that is too old to write serves as a follower. It stays the elected leader only if no other member can take over. */
    private Optional<String> versionProblem(@Nullable String roleFailure) {
        return database.minorVersion()
                .objection()
                .filter(_ -> roleFailure != null || log.status().isLeading());
    }

    /** What needs a person about slots and subscriptions. */
    List<Warning> logicalReplicationWarnings() {
        return guards.warnings();
    }

    /** Runs before the node becomes ready. */
    void standbyOpened() {
        health.checkLibraries(Replication.CATALOG_CHANGING);
    }

    void streamStarted() {
        guards.streamStarted();
    }

    CollationCheck collations() {
        return collations;
    }

    DamageChecks damage() {
        return damage;
    }

    FailureCauses failureCauses() {
        return clientGuards;
    }

    @Override
    public void close() {
        periodic.close();
    }

    /** Waits for the running checks. A late one could mark damage after the node has set this copy aside. */
    void awaitEnd() throws InterruptedException {
        periodic.closeAndWait(END_MAX);
        guards.awaitEnd();
    }
}
