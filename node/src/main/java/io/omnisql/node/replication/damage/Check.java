package io.omnisql.node.replication.damage;

import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.server.ControlFile;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/**
 * Decides once whether this node's copy is damaged. PostgreSQL changes its files meanwhile, so one observation is only a suspicion.
 *
 * <p>A suspicion must still hold after a pause. One about pages must also outlast a checkpoint that began after it. That checkpoint
 * overwrites pages that a crash or a base backup has torn, and a member that has replayed it has executed every earlier truncation.
 */
final class Check {
    private static final Logger LOG = Logger.getLogger(Check.class);
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final Witness own;
    private final DataFiles files;
    private final Comparison comparison;
    private final Depth depth;
    private final Set<String> folders = new HashSet<>();
    private Map<String, Long> largerElsewhere = Map.of();

    // The suspicions that have held so far.
    private final Map<Blocks, Finding> invalidPages = new HashMap<>();
    private final Set<Finding> ofFiles = new HashSet<>();
    private Map<Gap, NodeId> lostPages = new HashMap<>();

    /** What a check does without a suspicion. Each level includes the one before. */
    enum Depth {
        /** Compares the files with those on the disks of the other members. Opens no session and writes no WAL. */
        FILES,
        /** Reads the catalogs of all databases. */
        CATALOGS,
        /** If this node has gaps, all members first write the pages that they have only in memory. */
        CHECKPOINT
    }

    /** The confirmed damage, the members that took part, and the number of this node's files. */
    record Result(List<Finding> findings, Set<NodeId> compared, int fileCount) {}

    Check(Witness own, DamageCalls calls, Depth depth) {
        this.own = own;
        this.files = own.files();
        this.comparison = new Comparison(own, calls);
        this.depth = depth;
    }

    /** Checks the sizes of all files, and the contents of these blocks. Throws {@link IOException} if it cannot decide. */
    Result run(Collection<Blocks> chosen) throws IOException {
        int fileCount = files.names().size();
        largerElsewhere = comparison.largerFiles(fileCount);
        List<Blocks> blocks = new ArrayList<>(chosen);
        for (Map.Entry<String, Long> file : largerElsewhere.entrySet()) {
            long size = files.size(file.getKey());
            if (size < 0) {
                folders.add(Catalogs.folderOf(file.getKey()));
            }
            if (size < file.getValue() && Blocks.isMainFork(file.getKey())) {
                blocks.add(Blocks.between(file.getKey(), Math.max(0, size), file.getValue()));
            }
        }
        if (depth != Depth.FILES || !folders.isEmpty()) {
            ofFiles.addAll(fileProblems(
                    Catalogs.read(own.server(), folder -> depth != Depth.FILES || folders.contains(folder))));
        }
        boolean needsCheckpoint = depth == Depth.CHECKPOINT
                && !blocks.isEmpty()
                && !comparison.members().isEmpty();
        Set<NodeId> unwritten = needsCheckpoint ? checkpointEverywhere() : Set.of();
        observe(blocks);
        List<Finding> findings = confirmed();
        Set<NodeId> compared = new HashSet<>(comparison.members());
        compared.removeAll(unwritten);
        return new Result(findings, compared, fileCount);
    }

    /** Returns the members that may have unwritten pages. The check goes on without a leader, which may need its result first. */
    private Set<NodeId> checkpointEverywhere() {
        try {
            return comparison.checkpointEverywhere();
        } catch (IOException e) {
            LOG.debugf("The check compares only pages of earlier checkpoints: cause=%s", e.getMessage());
            return comparison.members();
        }
    }

    /** PostgreSQL extends a file at once, but may write the new page only at the next checkpoint. */
    private void observe(List<Blocks> all) throws IOException {
        long applied = own.node().progress().applied().point().end();
        ControlFile control = files.folder().control();
        List<Gap> gaps = new ArrayList<>();
        for (Blocks blocks : all) {
            DataFiles.Scan scan = files.scan(blocks, control.hasChecksums());
            scan.invalid().ifPresent(finding -> invalidPages.put(blocks, finding));
            if (Blocks.isMainFork(blocks.file())) {
                scan.zeros().forEach(zeros -> gaps.add(new Gap(zeros, Math.min(applied, control.redo()))));
                scan.absent().ifPresent(absent -> gaps.add(new Gap(absent, applied)));
            }
        }
        lostPages = comparison.filled(gaps);
    }

    private List<Finding> confirmed() throws IOException {
        if (suspicions().isEmpty()) {
            return List.of();
        }
        LockSupport.parkNanos(PAUSE.toNanos());
        Catalogs catalogs = observeAgain();
        if (!ofFiles.isEmpty()) {
            return List.copyOf(ofFiles);
        }
        if (!invalidPages.isEmpty() && catalogs.hasChecksumFailure()) {
            return List.copyOf(invalidPages.values());
        }
        if (!suspicions().isEmpty()) {
            LOG.infof(
                    "A check of this node's copy needs a checkpoint: suspicion=%s",
                    suspicions().getFirst());
            comparison.checkpoint();
            var _ = observeAgain();
        }
        return suspicions();
    }

    /** Drops the suspicions that no longer hold. Reads the catalogs last: PostgreSQL commits a drop before it removes the files. */
    private Catalogs observeAgain() throws IOException {
        for (Blocks blocks : List.copyOf(invalidPages.keySet())) {
            if (!files.scan(blocks, true).invalid().equals(Optional.ofNullable(invalidPages.get(blocks)))) {
                invalidPages.remove(blocks);
            }
        }
        List<Gap> gaps = new ArrayList<>();
        for (Gap gap : lostPages.keySet()) {
            DataFiles.Scan scan = files.scan(gap.blocks(), false);
            Stream.concat(scan.zeros().stream(), scan.absent().stream())
                    .forEach(still -> gaps.add(new Gap(still, gap.positionMax())));
        }
        Set<NodeId> witnesses = Set.copyOf(lostPages.values());
        lostPages = comparison.filled(gaps);
        if (lostPages.isEmpty() && !comparison.members().containsAll(witnesses)) {
            throw new IOException("A member that had more pages than this node no longer answers");
        }
        for (Finding suspicion : suspicions()) {
            folders.add(
                    suspicion.kind() == Finding.Kind.UNREADABLE
                            ? suspicion.file()
                            : Catalogs.folderOf(suspicion.file()));
        }
        Catalogs catalogs = Catalogs.read(own.server(), folders::contains);
        ofFiles.retainAll(fileProblems(catalogs));
        if (catalogs.errors().isEmpty()) {
            lostPages.keySet().removeIf(gap -> !catalogs.uses(gap.blocks()));
        }
        return catalogs;
    }

    private Set<Finding> fileProblems(Catalogs catalogs) throws IOException {
        Set<Finding> problems = new HashSet<>(catalogs.errors());
        for (String file : catalogs.files()) {
            if (files.size(file) < 0) {
                problems.add(new Finding(Finding.Kind.MISSING_FILE, file, "the file is missing"));
            }
        }
        for (Map.Entry<String, Long> needed : catalogs.commitLog().entrySet()) {
            String file = needed.getKey();
            if (largerElsewhere.getOrDefault(file, 0L) >= needed.getValue() && files.size(file) < needed.getValue()) {
                problems.add(new Finding(Finding.Kind.LOST_PAGES, file, "the status of transactions is missing"));
            }
        }
        return problems;
    }

    private List<Finding> suspicions() {
        List<Finding> all = new ArrayList<>(ofFiles);
        all.addAll(invalidPages.values());
        lostPages.forEach((gap, member) -> all.add(new Finding(
                Finding.Kind.LOST_PAGES,
                gap.blocks().file(),
                "blocks " + gap.blocks().from() + " to " + (gap.blocks().until() - 1)
                        + " are missing or zeros, but not at member " + member.value())));
        return all;
    }
}
