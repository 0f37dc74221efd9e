package io.omnisql.node.replication.damage;

import io.omnisql.base.concurrent.Blocking;
import io.omnisql.omnipaxos.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A check that reads the pages at full speed, on a thread of its own. It ends at the first damage that it confirms. Thread-safe. */
public final class FullCheck implements RunningCheck {
    private static final int SUSPECTS_MAX = 16_384;
    private static final Duration TIME_MAX = Duration.ofDays(1);

    private final Witness own;
    private final Verdicts verdicts;
    private final CompletableFuture<Outcome> result = new CompletableFuture<>();
    private final AtomicLong doneBytes = new AtomicLong();
    private volatile long totalBytes;

    /**
     * The progress and the outcome, as the admin API shows them.
     *
     * @param state none, running, intact, damaged, or failed if the check could not decide
     * @param comparedMembers the members with whose files the node has compared its own
     * @param message why it has failed
     */
    public record Report(
            String state,
            long doneBytes,
            long totalBytes,
            List<Long> comparedMembers,
            List<Finding> findings,
            @Nullable String message) {
        static Report of(List<Finding> findings) {
            return new Report(findings.isEmpty() ? "none" : "damaged", 0, 0, List.of(), findings, null);
        }
    }

    /** What the node knew at the end. The {@code difference} describes pages that only some members have. */
    private record Outcome(List<Finding> findings, @Nullable String difference, Set<NodeId> compared) {}

    private FullCheck(Witness own, Verdicts verdicts) {
        this.own = own;
        this.verdicts = verdicts;
    }

    /** Starts to check all sizes, and up to this many bytes of the most recently written files. */
    static FullCheck start(Witness own, Verdicts verdicts, long bytesMax) {
        var verification = new FullCheck(own, verdicts);
        Thread.ofPlatform().name("verify").daemon().start(() -> verification.run(bytesMax));
        return verification;
    }

    private void run(long bytesMax) {
        try {
            finish(check(bytesMax).compared());
        } catch (IOException | RuntimeException e) {
            if (own.mark().needsReplacement()) { // Another check has stopped PostgreSQL.
                finish(Set.of());
            } else {
                result.completeExceptionally(e);
            }
        }
    }

    private void finish(Set<NodeId> compared) {
        result.complete(
                new Outcome(own.mark().findings(), own.mark().difference().orElse(null), compared));
    }

    private Check.Result check(long bytesMax) throws IOException {
        Object run = own.run();
        List<Finding> marked = own.mark().findings();
        boolean hasChecksums = own.server().files().control().hasChecksums();
        List<Blocks> files = own.files().newestFirst();
        totalBytes = files.stream().mapToLong(Blocks::bytes).sum();
        List<Blocks> suspects = new ArrayList<>();
        Iterator<Blocks> pieces = DataFiles.pieces(files);
        Check.Result last;
        do {
            suspects.clear();
            while (pieces.hasNext() && doneBytes.get() < bytesMax && suspects.size() < SUSPECTS_MAX) {
                own.require(run);
                Blocks piece = pieces.next();
                if (!own.files().scan(piece, hasChecksums).isRegular()) {
                    suspects.add(piece);
                }
                doneBytes.addAndGet(piece.bytes());
            }
            last = verdicts.check(run, Check.Depth.CHECKPOINT, suspects);
        } while (last.findings().isEmpty() && suspects.size() == SUSPECTS_MAX);
        if (!pieces.hasNext()
                && verdicts.refutesMark(last)
                && marked.equals(own.mark().findings())) {
            own.mark().clearFindings();
        }
        if (last.findings().isEmpty()
                && own.node().isMember()
                && (last.mayHaveSurplus() || !own.mark().surplus().isEmpty())) {
            verdicts.surplus().consult(last.compared());
        }
        return last;
    }

    boolean isRunning() {
        return !result.isDone();
    }

    /** Completes at the end, with true if the copy is intact and differs from none, because a rewind would destroy or spread pages. */
    public CompletionStage<Boolean> isIntact() {
        return result.handle(
                (found, failure) -> failure == null && found.findings().isEmpty() && found.difference() == null);
    }

    @Override
    public boolean awaitRead(long bytes, Duration time) throws IOException {
        if (isRunning() && doneBytes.get() < bytes) {
            LockSupport.parkNanos(time.toNanos());
        }
        if (isRunning()) {
            return doneBytes.get() >= bytes;
        }
        awaitIntact();
        return true;
    }

    @Override
    public void awaitIntact() throws IOException {
        List<Finding> findings = Blocking.await(result, TIME_MAX, "The source could not check its copy")
                .findings();
        own.mark().requireIntact();
        if (!findings.isEmpty()) {
            throw new IOException("The source had a damaged copy: " + findings.getFirst());
        }
    }

    /** The current state. */
    public Report report() {
        if (isRunning()) {
            return new Report("running", doneBytes.get(), totalBytes, List.of(), List.of(), null);
        }
        if (result.isCompletedExceptionally()) {
            return new Report(
                    "failed",
                    doneBytes.get(),
                    totalBytes,
                    List.of(),
                    List.of(),
                    result.exceptionNow().getMessage());
        }
        Outcome found = result.resultNow();
        List<Long> members =
                found.compared().stream().map(NodeId::value).sorted().toList();
        if (found.findings().isEmpty() && found.difference() != null) {
            return new Report("failed", doneBytes.get(), totalBytes, members, List.of(), found.difference());
        }
        return new Report(
                found.findings().isEmpty() ? "intact" : "damaged",
                doneBytes.get(),
                totalBytes,
                members,
                found.findings(),
                null);
    }
}
