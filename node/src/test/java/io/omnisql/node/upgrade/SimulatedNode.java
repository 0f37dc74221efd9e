package io.omnisql.node.upgrade;

import io.omnisql.node.upgrade.SimulatedFolder.Replica;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A simulated member or read replica: its folder, its process, and the state of its components. */
final class SimulatedNode {
    final long id;
    final UUID incarnation;
    final SimulatedFolder folder;
    private final SimulatedCluster cluster;

    @Nullable
    SimulatedProcess process;

    /** Only nodes on the same side of a partition reach each other. */
    int side;

    boolean isRunning;
    boolean isPrimary;
    boolean follows;
    boolean holdsWrites;

    long followedMillis;

    /** 0 unless it leads. */
    long ballot;

    SimulatedNode(SimulatedCluster cluster, long id, History start) {
        this.cluster = cluster;
        this.id = id;
        this.incarnation = new UUID(0, id);
        this.folder = new SimulatedFolder(start);
    }

    Replica replica() {
        return folder.current;
    }

    boolean isAt(Stage stage) {
        return folder.state != null && folder.state.stage() == stage;
    }

    boolean votes(Vote vote) {
        return folder.state != null && folder.state.vote() == vote;
    }

    /** Whether it knows of a change of members in the new log. */
    boolean hasNewMembers() {
        return replica().isNew()
                && folder.state != null
                && replica().decided.configurationId()
                        > folder.state.attempt().configuration().id();
    }

    void start() {
        if (process == null) {
            cluster.scheduler.trace(this, "starts");
            process = new SimulatedProcess(cluster, this);
            process.start();
        }
    }

    void kill() {
        cluster.scheduler.trace(this, "is killed");
        process = null;
        isRunning = false;
        depose();
    }

    /** The checkpoint of a primary may or may not reach the others. */
    void stopComponents() {
        if (isPrimary) {
            replica().accepted = replica().accepted.checkpoint();
            replica().shutdown = replica().accepted;
            cluster.replicate(this);
            if (ballot > 0 && cluster.random.nextInt(4) > 0) {
                cluster.replicate(this); // The followers learn of its decision.
            }
        }
        isRunning = false;
        depose();
    }

    void startComponents() {
        cluster.checker.starts(this);
        replica().shutdown = null;
        isRunning = true;
    }

    void depose() {
        ballot = 0;
        isPrimary = false;
        follows = false;
        holdsWrites = false;
    }

    void learn(History decided) {
        if (decided.index() > replica().decided.index()) {
            replica().decided = decided;
            folder.lastConfigurationId = Math.max(folder.lastConfigurationId, decided.configurationId());
        }
    }

    String describe() {
        MemberState state = folder.state;
        return "%s: version=%s step=%s running=%s data=%s status=%s"
                .formatted(
                        this,
                        folder.installation.version(),
                        state == null ? "none" : state.stage() + "/" + state.vote(),
                        isRunning,
                        replica().hasData,
                        process == null ? "down" : process.machine.status());
    }

    @Override
    public String toString() {
        return this == cluster.reader ? "read replica" : "member " + id;
    }
}
