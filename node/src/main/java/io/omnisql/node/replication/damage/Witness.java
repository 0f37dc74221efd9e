package io.omnisql.node.replication.damage;

import io.omnisql.base.concurrent.Blocking;
import io.omnisql.node.replication.primary.RunningPrimary;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.PostgresServer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Answers questions about this node's copy. The methods block. Thread-safe. */
record Witness(CheckedNode node, PostgresServer server, DamageMark mark) {
    static final Duration REPLAY_MAX = Duration.ofSeconds(10);
    static final Duration CHECKPOINT_MAX = Duration.ofMinutes(2);

    private static final Duration POLL = Duration.ofMillis(20);

    DataFiles files() {
        return new DataFiles(server.files());
    }

    Object answer(NodeId from, Question question, Verdicts verdicts) throws IOException {
        Object rewind = node.waitingRewind();
        return switch (question) {
            case Question.GetCondition() -> condition();
            case Question.GetSizes(int part, int parts) -> sizes(part, parts);
            case Question.FindPages(long index, List<Gap> gaps) ->
                rewind == null ? filled(index, gaps) : filledBeforeRewind(rewind, index, gaps);
            case Question.Checkpoint(long index) -> rewind == null ? checkpoint(index) : new Question.Written(false, 0);
            case Question.ReportSurplus(List<Blocks> blocks) -> {
                mark.addSurplus(blocks);
                yield new Question.Pages(mark.surplus());
            }
            case Question.GetSurplus() -> new Question.Pages(mark.surplus());
            case Question.GetOpinion(List<Blocks> blocks) -> verdicts.opinionOf(from, blocks);
            case Question.GetAvailability() -> availability();
        };
    }

    private Question.Availability availability() {
        if (!server.files().exists()) {
            return Question.Availability.NO_DATA;
        }
        return mark.isWithheld() ? Question.Availability.WITHHELD : Question.Availability.OFFERED;
    }

    private Question.Condition condition() {
        if (mark.isSet() || !node.copy().mayLead(node.progress().decided().point())) {
            return Question.Condition.UNUSABLE;
        }
        return node.run() == null || !mark.surplus().isEmpty() ? Question.Condition.UNKNOWN : Question.Condition.INTACT;
    }

    Question.Sizes sizes(int part, int parts) throws IOException {
        if (node.waitingRewind() == null) {
            var _ = run();
        }
        DataFiles files = files();
        Map<String, Long> sizes = new HashMap<>();
        for (String file : files.names()) {
            long size = !Blocks.isMap(file) && Math.floorMod(file.hashCode(), parts) == part ? files.size(file) : 0;
            if (size > 0) {
                sizes.put(file, size);
            }
        }
        return new Question.Sizes(sizes);
    }

    private Question.Filled filled(long index, List<Gap> gaps) throws IOException {
        Object run = run();
        awaitApplied(run, index);
        boolean hasChecksums = server.files().control().hasChecksums();
        List<Gap> filled = new ArrayList<>();
        for (Gap gap : gaps) {
            if (files().fills(gap, hasChecksums)) {
                filled.add(gap);
            }
        }
        require(run);
        return new Question.Filled(filled);
    }

    private Question.Filled filledBeforeRewind(Object rewind, long index, List<Gap> gaps) throws IOException {
        await(() -> node.progress().durable().index() >= index);
        List<Gap> filled = new DivergedCopy(node, files()).filled(gaps);
        if (!rewind.equals(node.waitingRewind())) {
            throw new IOException("The rewind has begun or ended during the check");
        }
        return new Question.Filled(filled);
    }

    /** A standby writes its pages only if it has replayed a new checkpoint of the primary. */
    Question.Written checkpoint(long index) throws IOException {
        awaitApplied(run(), index);
        RunningPrimary primary = node.primary();
        try (PostgresSession session = server.session(REPLAY_MAX)) {
            session.deadline(CHECKPOINT_MAX);
            session.execute("CHECKPOINT");
        }
        if (primary != null) {
            Blocking.await(primary.barrier(), REPLAY_MAX, "The checkpoint is not decided");
        }
        return new Question.Written(primary != null, node.progress().decided().index());
    }

    private void awaitApplied(Object run, long index) throws IOException {
        await(() -> node.progress().applied().index() >= index || !run.equals(node.run()));
        require(run);
    }

    private static void await(BooleanSupplier hasCaughtUp) throws IOException {
        long start = System.nanoTime();
        while (!hasCaughtUp.getAsBoolean()) {
            if (System.nanoTime() - start > REPLAY_MAX.toNanos()) {
                throw new IOException("This node is behind");
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    /** The current run of PostgreSQL. Throws {@link IOException} if there is none. */
    Object run() throws IOException {
        Object run = node.run();
        if (run == null) {
            throw new IOException("This node's PostgreSQL is neither a primary nor a standby now");
        }
        return run;
    }

    /** Throws {@link IOException} if this run has ended, because the files may then have been replaced. */
    void require(Object run) throws IOException {
        if (!run.equals(node.run())) {
            throw new IOException("This node's PostgreSQL has stopped or changed its role during the check");
        }
    }
}
