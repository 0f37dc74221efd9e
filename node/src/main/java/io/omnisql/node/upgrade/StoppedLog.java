package io.omnisql.node.upgrade;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.base.concurrent.Blocking;
import io.omnisql.node.cluster.membership.Configurations;
import io.omnisql.node.log.replica.DurableLog;
import io.omnisql.node.log.storage.WalSettings;
import io.omnisql.node.log.storage.WriteAheadLog;
import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.node.replication.engine.StoredReplication;
import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.ConfigurationState;
import io.omnisql.omnipaxos.LogWrite;
import io.omnisql.postgres.server.Folders;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** The log of a node whose components do not run. */
final class StoppedLog implements Effects.Log {
    private static final Duration DISK_MAX = Duration.ofMinutes(1);
    private static final long FIRST_CONFIGURATION_ID = 1;

    private final Path folder;
    private final CompletableFuture<Long> written = new CompletableFuture<>();
    private final WriteAheadLog log;

    StoppedLog(Path dataFolder) throws IOException {
        this.folder = dataFolder;
        this.log = WriteAheadLog.open(
                folder.resolve("log"), FIRST_CONFIGURATION_ID, WalSettings.defaults(), new DurableLog.Listener() {
                    @Override
                    public void durable(long token) {
                        written.complete(token);
                    }

                    @Override
                    public void failed(IOException cause) {
                        written.completeExceptionally(cause);
                    }
                });
    }

    /** Replaces the log by an empty one that begins at this index, so that the indexes that clients have stored stay valid. */
    static void create(Path dataFolder, ClusterMembership members, long index) throws IOException {
        Folders.delete(dataFolder.resolve("log"));
        Ballot none = Ballot.none(members.id());
        try (var fresh = new StoppedLog(dataFolder)) {
            fresh.log.append(
                    1,
                    List.of(
                            new LogWrite.SetConfigurationState(
                                    new ConfigurationState(Configurations.forLog(members), index, members.id(), none)),
                            new LogWrite.SetPromise(none),
                            new LogWrite.SetAcceptedRound(none),
                            new LogWrite.SetCompactedIndex(index),
                            new LogWrite.SetDecidedIndex(index)));
            Blocking.await(fresh.written, DISK_MAX, "The new log could not be written");
        }
    }

    @Override
    public long acceptedIndex() {
        return log.recovered().acceptedIndex();
    }

    @Override
    public MemberState.LogEnd end(MemberState member) throws IOException {
        var stored = new StoredReplication(folder, member.former().version(), log, log.recovered());
        LogPoint point = stored.accepted();
        ConfigurationState state = Objects.requireNonNull(log.recovered().configurationState());
        return new MemberState.LogEnd(
                state.configuration().id(), point.timeline(), point.lastRecord(), stored.canLeadAlone());
    }

    @Override
    public FirstWrite.Result search(MemberState state) throws IOException {
        return new FirstWrite(state).search(log, log.recovered().compactedIndex(), acceptedIndex());
    }

    @Override
    public void close() {
        log.close();
    }
}
