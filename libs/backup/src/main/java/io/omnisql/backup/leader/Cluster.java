package io.omnisql.backup.leader;

import io.omnisql.backup.archive.ArchiveInfo;
import io.omnisql.backup.archive.WalPosition;
import io.omnisql.base.time.ClusterTime;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** The cluster during one term of its leader. Thread-safe. Positions are in bytes, and every wait has a deadline. */
public interface Cluster {
    /** One of PostgreSQL's timelines, which begins at {@code start}. */
    record Timeline(int id, long start) {}

    /** Describes the cluster's archive. */
    ArchiveInfo archiveInfo();

    /** The time by the members' clocks. Does not block. */
    ClusterTime time();

    /** The time by the members' clocks, for deciding whether something has this age. */
    ClusterTime time(Duration age);

    /** The history files of the decided timelines, by timeline. */
    Map<Integer, String> histories();

    /** The timeline that the leader writes; empty when the term has ended. Does not block. */
    Optional<Timeline> timeline();

    /** The end of the decided WAL. */
    long decidedPosition();

    /** Begins to read the decided WAL that this node still has. */
    WalReader readWal();

    /** Whether the term still lasts, and {@link #decidedPosition} covers every commit that was acknowledged before the call. */
    boolean confirmLeadership();

    /** Waits until all WAL that the primary has written is decided. Fails if the term has ended. */
    void awaitDecided() throws IOException;

    /** Makes a checkpoint on the primary that begins at or after this start of a segment. Returns a decided position after it. */
    long checkpoint(long notBefore) throws IOException;

    /** Writes a restore point into the WAL. Returns its end, which is decided. */
    WalPosition createRestorePoint(String name) throws IOException;

    /** Starts the task on a follower, or on the leader if no follower can take it. Returns the id of that node. */
    long assign(Task task) throws IOException;

    /** Asks that node how far the task has come. A node gives up a task about which nobody asks. */
    Task.Progress progress(long node, Task task) throws IOException;
}
