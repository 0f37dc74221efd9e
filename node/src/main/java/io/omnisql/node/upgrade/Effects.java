package io.omnisql.node.upgrade;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.Member;
import io.omnisql.backup.leader.Report;
import io.omnisql.postgres.server.ControlFile;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What {@link UpgradeMachine} observes and does, besides {@link NodeControl}. An action may block, and can be repeated after a crash. */
interface Effects {
    /**
     * What the running components report.
     *
     * @param follows whether the node has a standby with the data and the logical slots of the primary
     * @param appliedRecord where the last WAL record begins that PostgreSQL has applied
     * @param hasContact whether a member has recently reported its progress to this read replica
     */
    record Observation(
            ClusterMembership members,
            boolean isPrimary,
            boolean follows,
            long appliedRecord,
            long copiedBytes,
            boolean hasContact,
            Optional<Report.Summary> backups) {}

    /** The files of both versions. Only a paused node may change those in use. */
    interface Folder {
        /** Of the data in the usual place. */
        ControlFile control() throws IOException;

        Log openLog() throws IOException;

        /** Notes that the source's data are now equal to those of its partner. See {@link DataDifference}. */
        void markSharedData() throws IOException;

        /** Deletes the source's {@link DataDifference}, if there is one. */
        void withdrawDifference() throws IOException;

        /** Lets the source change its data. With {@code keepsCopy} a rollback gets them back; otherwise it needs a snapshot. */
        void releaseData(boolean keepsCopy) throws IOException;

        /** Whether this member has used its old data for the new version and kept no copy, so that a rollback leaves it without data. */
        boolean lacksOldData();

        /** Sets the old log and data aside, and begins the new log. A partner that is without old data by its state takes the fetched ones. */
        void switchToNew(MemberState state) throws IOException;

        /** Deletes all that is new, and puts the old files back. */
        void switchToOld() throws IOException;

        void deletePrevious() throws IOException;

        /** What the conversion has left to a person. It goes away with the old data. */
        List<String> warnings() throws IOException;
    }

    /** The log of a paused node. */
    interface Log extends AutoCloseable {
        long acceptedIndex();

        MemberState.LogEnd end(MemberState state) throws IOException;

        /** Searches all entries of this new log, also the undecided ones. */
        FirstWrite.Result search(MemberState state) throws IOException;

        @Override
        void close();
    }

    /** The contents of {@code upgrade.json}. They may be of an earlier identity of the folder. */
    Optional<MemberState> stored();

    /** The state is durable before anybody can see it. */
    void store(MemberState state) throws IOException;

    Folder folder();

    /** Empty while the node starts or is paused. */
    Optional<Observation> observe();

    /** Empty if the member does not answer in a short time. */
    Optional<Question.Answer> ask(Member member, Question question);

    /** See {@link MemberCheck#poll}. */
    @Nullable
    List<String> check(Attempt attempt);

    /** See {@link MemberCheck#warnings}. */
    List<String> forecast(Attempt attempt);

    /** See {@link WriteStop}. */
    void stopWrites(Attempt attempt, Consumer<String> progress) throws IOException;

    /** See {@link Conversion#link}. */
    void link(MemberState state) throws IOException;

    /** See {@link Conversion#complete}. */
    boolean complete(MemberState state) throws IOException;

    /** Builds the new data from the old ones and the source's {@link DataDifference}, beside the old ones. Returns false if it could not. */
    boolean fetchDifference(MemberState state);

    /** See {@link Conversion#stop}. */
    void stopConversion(MemberState state) throws IOException;

    /** Searches the decided entries of the running node's new log. */
    FirstWrite.Result searchDecided(MemberState state) throws IOException;

    /** Runs {@code ANALYZE} at the primary, in the background. */
    Future<?> analyze();

    /** Discards the data of a paused read replica, so that it joins again with these programs. It keeps them if those are missing. */
    void rejoinWith(Installation installation) throws IOException;

    /** Lets the next step begin now. */
    void wake();

    /** Whether the process ends, so that an action may have failed only because it was interrupted. */
    boolean isEnding();

    long nanos();

    UUID newId();
}
