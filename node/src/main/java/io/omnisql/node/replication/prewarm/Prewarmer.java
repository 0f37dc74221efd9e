package io.omnisql.node.replication.prewarm;

import io.omnisql.base.concurrent.Blocking;
import io.omnisql.base.concurrent.Periodic;
import io.omnisql.node.cluster.transport.CallDispatcher;
import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.jdbc.JdbcSession;
import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.server.PageCache;
import io.omnisql.session.cluster.Replication;
import io.omnisql.session.cluster.Term;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import org.jboss.logging.Logger;

/** Runs one {@link Sweep} after another at a follower, and answers those of other members. A question names a file. */
public final class Prewarmer {
    private static final Logger LOG = Logger.getLogger(Prewarmer.class);
    private static final Duration ROUND = Duration.ofSeconds(10);

    /** Listing the files is the main cost in a database that is cached whole. */
    private static final int ROUNDS_PER_SWEEP_MIN = 6;

    private static final Duration ANSWER_MAX = Duration.ofSeconds(5);
    private static final Duration READS_MAX = Duration.ofMinutes(1);
    private static final int ANSWERS_MAX = 8;
    private static final int RATE_KIB_MAX = 1 << 20;

    private final Replication replication;
    private final PeerCalls peers;
    private final RelationFiles files;
    private final Semaphore answers = new Semaphore(ANSWERS_MAX);

    // Only the periodic thread uses these.
    private Sweep sweep = new Sweep(List.of());
    private int rounds = ROUNDS_PER_SWEEP_MIN;

    /** @param data the folder {@code pgdata} */
    public Prewarmer(Replication replication, PeerCalls peers, Path data) {
        this.replication = replication;
        this.peers = peers;
        this.files = new RelationFiles(data);
    }

    /** Returns the rate. Throws {@link IllegalArgumentException} with the key's name if it is out of range. */
    public static int checkedRate(int rateKib) {
        if (rateKib < 0 || rateKib > RATE_KIB_MAX) {
            throw new IllegalArgumentException(
                    "omnisql.prewarm.rate-kib: " + rateKib + " is not between 0 (off) and " + RATE_KIB_MAX);
        }
        return rateKib;
    }

    /** Reads at most so many KiB a second. With 0, and at a read replica, it does nothing. */
    public void start(Periodic periodic, int rateKib) {
        int blocksMax = (int) Math.ceilDiv(1024L * rateKib * ROUND.toSeconds(), PageCache.BLOCK_BYTES);
        if (blocksMax > 0 && !replication.isReadReplica()) {
            periodic.start("prewarm", ROUND, () -> round(blocksMax));
        }
    }

    private void round(int blocksMax) {
        Term term = replication.term();
        if (term == null || term.node().equals(replication.self()) || replication.standby() == null) {
            return;
        }
        try {
            if (++rounds >= ROUNDS_PER_SWEEP_MIN && sweep.hasEnded()) {
                sweep = new Sweep(files.list());
                rounds = 0;
            }
            List<Sweep.Read> reads = sweep.next(files, file -> ask(term.node(), file), blocksMax);
            if (!reads.isEmpty()) {
                try (JdbcSession session = replication.queries().open(Names.MAINTENANCE_DATABASE, READS_MAX)) {
                    RelationFiles.load(session, reads);
                }
            }
        } catch (IOException e) {
            LOG.debugf("The leader's pages cannot be cached now: cause=%s", e.getMessage());
        }
    }

    private BitSet ask(NodeId leader, String file) throws IOException {
        byte[] question = PeerCalls.Marker.PREWARM.prefix(file.getBytes(StandardCharsets.US_ASCII));
        byte[] answer = Blocking.await(
                peers.call(leader, PeerCalls.Kind.PROGRESS, question, ANSWER_MAX), ANSWER_MAX, "No answer");
        return BitSet.valueOf(ByteBuffer.wrap(answer, 1, answer.length - 1));
    }

    /** Registers the handler that answers the questions of followers. */
    public void answerPeers(CallDispatcher dispatcher) {
        dispatcher.register(PeerCalls.Marker.PREWARM, (_, payload) -> answer(payload));
    }

    private CompletionStage<byte[]> answer(byte[] question) {
        String file = new String(question, 1, question.length - 1, StandardCharsets.US_ASCII);
        if (!answers.tryAcquire()) {
            return CompletableFuture.failedFuture(new IOException("Too many followers ask for cached pages"));
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return PeerCalls.Marker.PREWARM.prefix(
                                files.blocksOf(file).toByteArray());
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    } finally {
                        answers.release();
                    }
                },
                Thread.ofPlatform().name("prewarm-answer").daemon()::start);
    }
}
