package io.omnisql.node.replication.simulation;

import io.omnisql.session.cluster.Term;
import io.omnisql.session.cluster.WatchedWrite.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Sends watched writes through all nodes, and repeats those that the log reports as rolled back. */
final class Clients {
    private final Cluster cluster;
    private final List<Write> attempts = new ArrayList<>();
    private int pauseMillis;
    private int writes;
    private int acknowledged;

    Clients(Cluster cluster) {
        this.cluster = cluster;
        this.pauseMillis = cluster.scenario.writeMillis();
    }

    void start() {
        cluster.scheduler.after(1 + cluster.random.nextInt(2 * pauseMillis), () -> {
            send(writes++);
            start();
        });
    }

    /** Sets the mean time between two writes. */
    void pace(int millis) {
        pauseMillis = millis;
    }

    int acknowledged() {
        return acknowledged;
    }

    private void send(int number) {
        NodeProcess gateway = cluster.anyOf(cluster.nodes).process;
        Term term = gateway == null
                ? null
                : gateway.log.progress().decided().point().term();
        if (gateway == null || term == null) {
            return;
        }
        var write = new Write(number, gateway, term);
        attempts.add(write);
        var _ = write.watch.outcome().thenAccept(outcome -> write.outcome = outcome);
        cluster.send(gateway.node.id, term.node(), leader -> execute(write, leader));
        watch(write);
    }

    private void execute(Write write, NodeProcess leader) {
        PrimaryRun primary = leader.database.primary();
        if (primary != null && write.term.equals(primary.term())) {
            primary.execute(write, () -> {
                cluster.checker.acknowledged(write);
                acknowledged++;
            });
        }
    }

    /** Polls, because the order in which a node completes its watches is not deterministic. */
    private void watch(Write write) {
        write.gateway.after(300, () -> {
            Outcome outcome = write.outcome;
            if (outcome == null) {
                watch(write);
                return;
            }
            cluster.checker.reported(write, outcome);
            if (outcome instanceof Outcome.RolledBack) {
                send(write.number);
            }
        });
    }

    /** A write of an earlier term whose node has not told its outcome. */
    Optional<Write> unresolved(Term current) {
        return attempts.stream()
                .filter(write -> write.gateway.isAlive() && write.outcome == null && !write.term.equals(current))
                .findFirst();
    }
}
