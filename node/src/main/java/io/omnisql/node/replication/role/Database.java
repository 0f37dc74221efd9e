package io.omnisql.node.replication.role;

import io.omnisql.node.replication.wal.WalEnd;
import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.session.cluster.Term;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** This node's PostgreSQL as {@link RoleMachine} uses it. Methods block until they are done, unless they say otherwise. */
public interface Database {
    /** What is recorded about the data. */
    Copy copy();

    /** Whether a check has found the data damaged, and another member may have better ones. Does not block. */
    boolean needsReplacement();

    /** Records this durably. */
    void record(Copy copy) throws IOException;

    /** Creates the data of a new cluster, with its first role. PostgreSQL is stopped afterwards. */
    void initialise() throws IOException;

    /** Where the WAL of the stopped PostgreSQL ends. */
    WalEnd walEnd() throws IOException;

    /**
     * Whether the stopped primary has finished no checkpoint since its promotion. As a standby it would count as consistent from the
     * promotion on, and fail at a page that later WAL has removed.
     */
    boolean lacksCheckpointSincePromotion() throws IOException;

    /** Erases records of the stopped primary that a power cut may have left behind a hole in its WAL. They may be undecided. */
    void eraseAfterWalEnd() throws IOException;

    /** Erases all WAL that the files of the stopped PostgreSQL have beyond these ends of timelines. It is undecided. */
    void eraseBeyond(List<WalEnd> timelineEnds) throws IOException;

    /** Deletes the files that an unfinished promotion from this timeline has created. */
    void undoPromotion(int timeline) throws IOException;

    /** Whether processes of PostgreSQL may exist. */
    boolean isRunning() throws IOException;

    /** Throws {@link IOException} with the cause if PostgreSQL, or the stream of its WAL, has ended. */
    void checkRunning() throws IOException;

    /** Whether another copy of the data could prevent this failure of a step, as opposed to one of the machine or the settings. */
    boolean pointsToData(IOException failure) throws IOException;

    /** Ends all sessions of clients, then stops PostgreSQL as in a crash. */
    void kill() throws IOException;

    /** Starts PostgreSQL as a standby of this node's log; returns before it accepts sessions. */
    void startStandby() throws IOException;

    /** The position up to which the standby has replayed; 0 until it has reported one. */
    long replayed();

    /** Whether the standby has asked for WAL that this node's log no longer has. */
    boolean lacksWal();

    /** Whether the standby gets the decided WAL and keeps rejecting it. A standby that is slow, or waits for a query, does not. */
    boolean rejectsWal();

    /** Lets clients read at the standby. Returns false if it accepts no sessions yet. */
    boolean offerStandby() throws IOException;

    /** Ends the sessions of clients at the standby. */
    void withdrawStandby();

    /** Requests the promotion of the standby; does not wait for it. */
    void promote() throws IOException;

    /** Starts PostgreSQL on its own timeline; returns before it accepts sessions. */
    void startPrimary() throws IOException;

    /** Describes the primary; null while it starts or is being promoted. */
    @Nullable
    Identity identify() throws IOException;

    /**
     * Appends the primary's WAL from this position on to the log, and acknowledges what is decided in this epoch. Replaces an earlier
     * stream. What the log has decided before counts at once, because no further entry may follow.
     */
    void stream(Ballot ballot, long epoch, long from) throws IOException;

    /** See {@link io.omnisql.session.cluster.Primary#barrier}. */
    CompletableFuture<Void> barrier();

    /** Lets clients use the primary. */
    void admit(Term term);

    /** Prepares a quick {@link #shutDown} in the background, while the primary serves. Returns whether that has ended. */
    boolean prepareShutdown();

    /** Whether the pg_rewind of a peer reads from the primary now. Does not block. */
    boolean servesRewind();

    /**
     * Stops the primary cleanly, after its open transactions, and lets its last WAL be decided. Every wait has a bound. Returns false if
     * these data may have acknowledged rows that the log lacks, so that no other member should take over.
     */
    boolean shutDown() throws IOException;

    /** Whether pg_rewind is available. */
    boolean canRewind();

    /** Whether the disk has the free space below which neither a rewind nor a snapshot begins. */
    boolean hasSpaceToRejoin();

    /** Rewinds the data from the primary on this node. After any failure but {@link RewindNotBegun} they are useless. */
    void rewind(NodeId primary) throws IOException;

    /** The source has sent nothing, so at most a crash recovery has changed the data. */
    final class RewindNotBegun extends IOException {
        private static final long serialVersionUID = 1;

        public RewindNotBegun(IOException cause) {
            super(cause.getMessage(), cause);
        }
    }

    /**
     * Fetches a snapshot of at least this many entries from a peer, and puts it beside the current data. PostgreSQL may run. Returns
     * false, after a pause, if no peer has provided one.
     */
    boolean fetchSnapshot(long minimumIndex) throws IOException;

    /** Replaces the data by those of the fetched snapshot. */
    void replaceData() throws IOException;

    /** Lets the log continue from the fetched snapshot, if it has not reached it. */
    void skipToSnapshot() throws IOException;

    /** What a primary says about itself. The history has the end of each earlier timeline, the oldest first. */
    record Identity(long systemId, int timeline, List<WalEnd> history, long checkpoint) {}
}
