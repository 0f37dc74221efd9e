package io.omnisql.omnipaxos;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * A few replicas with their disks and messages, controlled step by step by a test. Links keep the order of messages
 * unless the test changes it. Disks write immediately unless they are held.
 */
final class ReplicaGroup {

    /** A sent message that has not been delivered. */
    record MessageInFlight(long from, long to, Message message) {}

    private final Settings settings;
    private final TreeMap<Long, TestHost> actors = new TreeMap<>();
    private final ArrayDeque<MessageInFlight> wire = new ArrayDeque<>();

    ReplicaGroup(Settings settings, Configuration configuration) {
        this.settings = settings;
        for (NodeId node : configuration.replicas()) {
            actors.put(node.value(), new TestHost(node, ConfigurationState.initial(configuration)));
        }
    }

    /** Adds a node with an empty disk. */
    TestHost join(long node, Configuration known) {
        NodeId id = new NodeId(node);
        TestHost actor = new TestHost(id, ConfigurationState.joining(id, known));
        actors.put(node, actor);
        return actor;
    }

    /** Creates a group with majority quorums, an election timeout of one tick and a resend period of ten ticks. */
    static ReplicaGroup of(long... nodes) {
        return of(new Settings(0, 1, 10, 1L << 20, 100, 1_000, 64L << 20), nodes);
    }

    static ReplicaGroup of(Settings settings, long... nodes) {
        List<NodeId> replicas = new ArrayList<>();
        for (long node : nodes) {
            replicas.add(new NodeId(node));
        }
        return new ReplicaGroup(settings, Configuration.ofMajorities(1, replicas));
    }

    static Entry.Command entry(String text) {
        return new Entry.Command(text.getBytes(java.nio.charset.StandardCharsets.UTF_8));
    }

    /** A replica and the outputs that its host received. */
    final class TestHost {
        final NodeId id;
        final ConfigurationState first;
        final Disk disk;
        final List<Entry> decided = new ArrayList<>();
        final List<Output.ReadOutcome> reads = new ArrayList<>();
        final List<Output.ProposalOutcome> proposals = new ArrayList<>();
        final List<Output.CatchUp> catchUps = new ArrayList<>();
        final List<Output.SnapshotRequired> snapshotsRequired = new ArrayList<>();
        final ArrayDeque<Output> unsynced = new ArrayDeque<>();
        OmniPaxos core;
        boolean isDiskHeld;
        boolean isDown;

        TestHost(NodeId id, ConfigurationState first) {
            DurableState state = DurableState.empty(first.configuration().id());
            this.id = id;
            this.disk = new Disk(state);
            this.first = first;
            this.core = new OmniPaxos(id, first, settings, state);
            settle();
        }

        Status status() {
            return core.status();
        }

        /** Executes all outputs of the core. */
        void settle() {
            while (core.hasOutput()) {
                Output output = core.takeOutput();
                assertFollowsOn(output);
                decided.addAll(output.decided());
                reads.addAll(output.reads());
                proposals.addAll(output.proposals());
                catchUps.addAll(output.catchUps());
                snapshotsRequired.addAll(output.snapshotsRequired());
                output.immediate().forEach(this::send);
                if (output.token() != 0) {
                    unsynced.add(output);
                }
                if (!isDiskHeld) {
                    sync();
                }
            }
        }

        private void assertFollowsOn(Output output) {
            if (!output.decided().isEmpty() && decided.isEmpty()) {
                firstDecided = output.decidedFrom();
            }
            boolean follows = output.decided().isEmpty() || output.decidedFrom() == firstDecided + decided.size();
            Invariants.check(follows, "decided from %d after %d", output.decidedFrom(), decided.size());
        }

        private long firstDecided;

        /** Installs a snapshot. */
        void install(SnapshotMark mark) {
            core.snapshotInstalled(mark);
            firstDecided = mark.index();
            decided.clear();
            settle();
        }

        /** Makes all pending batches durable. */
        void sync() {
            while (!unsynced.isEmpty()) {
                Output output = unsynced.remove();
                disk.write(output.writes());
                core.persisted(output.token());
                output.afterDurable().forEach(this::send);
            }
        }

        void crash() {
            isDown = true;
            unsynced.clear();
            wire.removeIf(flight -> flight.to() == id.value());
        }

        void restart() {
            isDown = false;
            isDiskHeld = false;
            decided.clear();
            reads.clear();
            proposals.clear();
            catchUps.clear();
            snapshotsRequired.clear();
            core = new OmniPaxos(id, first, settings, disk.recover());
            settle();
        }

        private void send(Output.Outgoing outgoing) {
            wire.add(new MessageInFlight(id.value(), outgoing.to().value(), outgoing.message()));
        }

        List<Entry> log() {
            return disk.entries();
        }
    }

    TestHost node(long id) {
        TestHost actor = actors.get(id);
        if (actor == null) {
            throw new IllegalArgumentException("No node " + id);
        }
        return actor;
    }

    /** Ticks every replica once and delivers the heartbeats of this tick. Other messages wait. */
    void tick() {
        for (TestHost actor : actors.values()) {
            if (!actor.isDown) {
                actor.core.tick();
                actor.settle();
            }
        }
        deliver(flight -> flight.message() instanceof Message.HeartbeatRequest);
        deliver(flight -> flight.message() instanceof Message.HeartbeatReply);
    }

    /** Ticks and delivers all messages until there is a leader. Returns its id. */
    long elect() {
        for (int i = 0; i < 20; i++) {
            deliverAll();
            for (TestHost actor : actors.values()) {
                if (!actor.isDown && actor.status().isLeading()) {
                    return actor.id.value();
                }
            }
            tick();
        }
        throw new AssertionError("no leader after 20 ticks");
    }

    /** Makes this node the leader and delivers all messages. */
    void elect(long node) {
        elect();
        if (!node(node).status().isLeading()) {
            node(node).core.tryBecomeLeader();
            node(node).settle();
            deliverAll();
        }
        Invariants.check(node(node).status().isLeading(), "%d does not lead", node);
    }

    ProposeResult propose(long node, long proposalId, String text) {
        ProposeResult result = node(node).core.propose(proposalId, entry(text));
        node(node).settle();
        return result;
    }

    void ticks(int count) {
        for (int i = 0; i < count; i++) {
            tick();
            deliverAll();
        }
    }

    void deliverAll() {
        deliver(_ -> true);
    }

    /** Delivers matching messages in order, including matching messages that these cause. */
    void deliver(Predicate<MessageInFlight> which) {
        for (int i = 0; i < 100_000; i++) {
            MessageInFlight flight = takeFirst(which);
            if (flight == null) {
                return;
            }
            arrive(flight);
        }
        throw new AssertionError("messages without end: " + wire);
    }

    /** Delivers one message, which may be a duplicate or invented. */
    void arrive(MessageInFlight flight) {
        TestHost actor = node(flight.to());
        if (!actor.isDown) {
            actor.core.receive(new NodeId(flight.from()), flight.message());
            actor.settle();
        }
    }

    /** Drops matching messages. Returns them for a later delivery. */
    List<MessageInFlight> drop(Predicate<MessageInFlight> which) {
        List<MessageInFlight> dropped = wire.stream().filter(which).toList();
        wire.removeIf(which);
        return dropped;
    }

    List<MessageInFlight> wire() {
        return List.copyOf(wire);
    }

    private @org.jspecify.annotations.Nullable MessageInFlight takeFirst(Predicate<MessageInFlight> which) {
        var flights = wire.iterator();
        while (flights.hasNext()) {
            MessageInFlight flight = flights.next();
            if (which.test(flight)) {
                flights.remove();
                return flight;
            }
        }
        return null;
    }

    static Predicate<MessageInFlight> kind(Class<? extends Message> type) {
        return flight -> type.isInstance(flight.message());
    }

    static Predicate<MessageInFlight> sentTo(long node) {
        return flight -> flight.to() == node;
    }

    static Predicate<MessageInFlight> sentBy(long node) {
        return flight -> flight.from() == node;
    }

    static Predicate<MessageInFlight> touching(long node) {
        return sentBy(node).or(sentTo(node));
    }
}
