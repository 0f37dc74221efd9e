package io.omnisql.node.migration;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.node.cluster.membership.Configurations;
import io.omnisql.node.cluster.membership.NodeIdentity.Belonging;
import io.omnisql.node.log.replica.DurableLog;
import io.omnisql.node.log.storage.WalSettings;
import io.omnisql.node.log.storage.WriteAheadLog;
import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.Configuration;
import io.omnisql.omnipaxos.ConfigurationState;
import io.omnisql.omnipaxos.DurableState;
import io.omnisql.omnipaxos.Entry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The log of the old release. Its segments have today's format; only its commands differ. */
record OldLog(Belonging identity, DurableState log) {
    private static final long FIRST_CONFIGURATION_ID = 1;

    /**
     * The first bytes of commands that change no data: a new executor of transactions, a part of a transaction that a later entry
     * commits, the withdrawal of such parts, and a comparison of tables. The handover at a node's stop appends the first of them.
     */
    private static final Set<Byte> WITHOUT_EFFECT = Set.of((byte) 4, (byte) 5, (byte) 6, (byte) 7);

    /** Reads the log. Fails if another process has it open. */
    static OldLog read(Path folder, Belonging identity) throws IOException {
        try (var log = WriteAheadLog.open(folder, FIRST_CONFIGURATION_ID, WalSettings.defaults(), new NoAppends())) {
            return new OldLog(identity, log.recovered());
        }
    }

    /** The first configuration of the oldest clusters has no metadata, but the identity has its members. */
    ClusterMembership configuration() {
        Configuration stored = state().configuration();
        return stored.metadata().isEmpty() ? identity.beginning().configuration() : Configurations.membership(stored);
    }

    /** The state of this node if its PostgreSQL has applied so many entries. */
    OldState with(long appliedIndex, @Nullable String obstacle) {
        ClusterMembership configuration = configuration();
        long self = identity.self().value();
        boolean votes = configuration.id() >= state().votesFrom() && configuration.names(self, identity.incarnation());
        Ballot round = log.acceptedRound();
        long ledRound = round.node() == self ? round.number() + 1 : 0;
        return new OldState(self, configuration, votes, neededIndex(), ledRound, appliedIndex, obstacle);
    }

    private ConfigurationState state() {
        ConfigurationState stored = log.configurationState();
        if (stored != null) {
            return stored;
        }
        Configuration first = Configurations.forLog(identity.beginning().configuration());
        return identity.beginning().initialMember()
                ? ConfigurationState.initial(first)
                : ConfigurationState.joining(identity.self(), first);
    }

    /** After a stop sign that is not in force here, other members may have decided any number of entries. */
    private long neededIndex() {
        long index = log.acceptedIndex();
        for (Entry entry : log.entries().reversed()) {
            if (entry instanceof Entry.StopSign(Configuration next)
                    && next.id() > state().configuration().id()) {
                return Long.MAX_VALUE;
            }
            if (entry instanceof Entry.Command(byte[] bytes) && !WITHOUT_EFFECT.contains(bytes[0])) {
                break;
            }
            index--;
        }
        return index;
    }

    private static final class NoAppends implements DurableLog.Listener {
        @Override
        public void durable(long token) {}

        @Override
        public void failed(IOException cause) {}
    }
}
