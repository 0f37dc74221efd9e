package io.omnisql.omnipaxos;

/**
 * The configuration that a node is in, and what the node may do in it. A group goes through a sequence of configurations
 * over one log.
 *
 * @param configuration the latest configuration that this node knows
 * @param since the slot from which on the configuration is in force, or {@link #UNKNOWN}
 * @param votesFrom the first configuration id in which this node may vote, if that configuration names it as a replica
 * @param sealed this node's promise at the end of the previous configuration: no higher ballot had a part in deciding its
 *     entries. If the promise is unknown, a ballot of another configuration
 */
public record ConfigurationState(Configuration configuration, long since, long votesFrom, Ballot sealed) {
    /** The value of {@code since} if the slot is unknown. */
    public static final long UNKNOWN = Long.MAX_VALUE;

    private static final long NEVER = Long.MAX_VALUE;

    /** The state of an initial member. All initial members of a group must start with the same configuration. */
    public static ConfigurationState initial(Configuration configuration) {
        return new ConfigurationState(configuration, 0, configuration.id(), Ballot.none(configuration.id()));
    }

    /**
     * The state of a node that joins an existing group with an empty disk. The node follows the decided log. It votes as
     * soon as a later configuration names it.
     *
     * <p>If {@code configuration} already names the node, the node was a member with another disk, and the promises on that
     * disk are lost. Such a node never votes again under this id.
     *
     * @param configuration any configuration of the group, preferably the latest
     */
    public static ConfigurationState joining(NodeId self, Configuration configuration) {
        boolean hasForgotten = configuration.replicas().contains(self);
        long votesFrom = hasForgotten ? NEVER : configuration.id() + 1;
        return new ConfigurationState(configuration, UNKNOWN, votesFrom, Ballot.none(configuration.id()));
    }

    boolean votes(NodeId self) {
        return configuration.id() >= votesFrom && configuration.replicas().contains(self);
    }

    /** The state after the stop sign at slot {@code since - 1}; {@code sealed} is this node's promise at that time. */
    ConfigurationState next(Configuration next, long since, Ballot sealed) {
        return new ConfigurationState(next, since, votesFrom, sealed);
    }

    /** Sets {@code since} if it is unknown. The configuration may have begun before {@code slot}. */
    ConfigurationState knownSince(long slot) {
        return since == UNKNOWN ? new ConfigurationState(configuration, slot, votesFrom, sealed) : this;
    }
}
