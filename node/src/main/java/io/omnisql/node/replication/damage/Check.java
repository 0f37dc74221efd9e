package io.omnisql.node.replication.damage;

import io.omnisql.node.replication.damage.Disagreement.State;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.server.ControlFile;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Decides once whether this node's copy is damaged. PostgreSQL changes its files meanwhile, so one observation is only a suspicion.
 *
 * <p>A suspicion must still hold after a pause. One about pages must also outlast a checkpoint that began after it. That checkpoint
 * overwrites pages that a crash or a base backup has torn, and a member that has replayed it has executed every earlier truncation.
 * Pages that only other members have also need a {@link Vote}.
 */
final class Check {
    private static final Logger LOG = Logger.getLogger(Check.class);
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final Witness own;
    private final DataFiles files;
    private final Comparison comparison;
    private final Depth depth;
    private final @Nullable Disagreement known;
    private final Set<String> folders = new HashSet<>();
    private Map<String, Long> largerElsewhere = Map.of();

    // The suspicions that have held so far.
    private final Map<Blocks, Finding> invalidPages = new HashMap<>();
    private final Set<Finding> ofFiles = new HashSet<>();
    private Map<Gap, Set<NodeId>> lostPages = new HashMap<>();
    private Map<NodeId, Question.Pages> surplus = Map.of();
    private @Nullable Disagreement disagreement;
    private @Nullable IOException catalogFailure;

    /** What a check does without a suspicion. Each level includes the one before. */
    enum Depth {
        /** Compares the files with those on the disks of the other members. Opens no session and writes no WAL. */
        FILES,
        /** Reads the catalogs of all databases. */
        CATALOGS,
        /** If this node has gaps, all members first write the pages that they have only in memory. */
        CHECKPOINT
    }

    /**
     * The confirmed damage, a difference without proof, the members that took part, and the number of this node's files.
     *
     * @param mayHaveSurplus at the depth {@link Depth#CHECKPOINT}: whether a file is larger here than at a majority
     */
    record Result(
            List<Finding> findings,
            @Nullable Disagreement disagreement,
            Set<NodeId> compared,
            int fileCount,
            boolean mayHaveSurplus) {}

    /** @param known the result of an earlier check, which this one examines again */
    Check(Witness own, DamageCalls calls, Depth depth, @Nullable Disagreement known) {
        this.known = known;
        this.own = own;
        this.files = own.files();
        this.comparison = new Comparison(own, calls);
        this.depth = depth;
    }

    /** Checks the sizes of all files, and the contents of these blocks. Throws {@link IOException} if it cannot decide. */
    Result run(Collection<Blocks> chosen) throws IOException {
        int fileCount = files.names().size();
        largerElsewhere = comparison.largerFiles(fileCount, depth == Depth.CHECKPOINT);
        List<Blocks> blocks = new ArrayList<>(chosen);
        if (known != null) {
            blocks.addAll(known.blocks());
        }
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
            ofFiles.addAll(fileProblems(readCatalogs(folder -> depth != Depth.FILES || folders.contains(folder))));
        }
        boolean needsCheckpoint = depth == Depth.CHECKPOINT
                && !blocks.isEmpty()
                && !comparison.members().isEmpty();
        Set<NodeId> unwritten = needsCheckpoint ? checkpointEverywhere() : Set.of();
        observe(blocks);
        List<Finding> findings = confirmed();
        if (findings.isEmpty() && catalogFailure != null) {
            throw catalogFailure;
        }
        Set<NodeId> compared = new HashSet<>(comparison.members());
        compared.removeAll(unwritten);
        return new Result(findings, disagreement, compared, fileCount, comparison.mayHaveSurplus());
    }

    private Catalogs readCatalogs(Predicate<String> chosen) throws IOException {
        Catalogs catalogs = Catalogs.read(own.server(), chosen);
        catalogFailure = catalogs.failure();
        return catalogs;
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
        if (known != null
                && depth != Depth.CHECKPOINT
                && (known.state() != State.TIED_AS_LEADER || own.node().primary() != null)
                && known.isRepeatedBy(lostPages, otherMembers(), comparison.members())) {
            disagreement = known;
            lostPages.clear();
        }
        if (suspicions().isEmpty()) {
            return List.of();
        }
        LOG.infof(
                "A check of this node's copy needs a checkpoint: suspicion=%s",
                suspicions().getFirst());
        try {
            comparison.checkpoint();
        } catch (IOException e) {
            // PostgreSQL's count does not say which page has failed, so it replaces only a checkpoint that cannot be
            // had.
            if (!invalidPages.isEmpty() && catalogs.hasChecksumFailure()) {
                return List.copyOf(invalidPages.values());
            }
            throw e;
        }
        var _ = observeAgain();
        surplus = comparison.surplusOf(
                lostPages.values().stream().flatMap(Set::stream).collect(Collectors.toSet()));
        if (invalidPages.isEmpty() && !lostPages.isEmpty() && !hasEnoughWitnesses()) {
            poll();
        }
        return suspicions();
    }

    private Set<NodeId> otherMembers() {
        return Set.copyOf(own.node().otherMembers());
    }

    private boolean hasEnoughWitnesses() {
        return lostPages.entrySet().stream()
                .anyMatch(gap -> vote(gap.getKey(), gap.getValue(), Set.of()) == Vote.Outcome.LOST);
    }

    /** An earlier vote that a member has lost stands, also when this node has restarted and the other voters are gone. */
    private Vote.Outcome vote(Gap gap, Set<NodeId> having, Set<NodeId> lacking) {
        if (having.stream()
                .map(surplus::get)
                .allMatch(pages -> pages != null && gap.blocks().isWithin(pages.blocks()))) {
            return Vote.Outcome.WITH_MAJORITY;
        }
        int self = own.node().isMember() ? 1 : 0;
        return new Vote(own.node().otherMembers().size() + self, having.size(), lacking.size() + self).outcome();
    }

    /**
     * Finds out which members lack the pages too, and moves the gaps without proof from the suspicions to the disagreement. A member
     * certainly lacks them if it serves, has written its changed pages, and has no page of any age there.
     */
    private void poll() throws IOException {
        Set<NodeId> members = otherMembers();
        Set<NodeId> unwritten = comparison.checkpointEverywhere();
        var _ = observeAgain();
        Map<Gap, Set<NodeId>> ofAnyAge =
                comparison.filled(lostPages.keySet().stream().map(Gap::ofAnyAge).toList());
        Map<NodeId, Question.Condition> conditions = comparison.conditions();
        Set<NodeId> voters = new HashSet<>(conditions.keySet());
        Map<Gap, Set<NodeId>> unproven = new HashMap<>();
        Set<State> states = EnumSet.noneOf(State.class);
        for (Map.Entry<Gap, Set<NodeId>> gap : lostPages.entrySet()) {
            Set<NodeId> having = gap.getValue();
            Set<NodeId> lacking = new HashSet<>(conditions.keySet());
            lacking.removeIf(member -> conditions.get(member) != Question.Condition.INTACT);
            lacking.removeAll(unwritten);
            lacking.removeAll(having);
            lacking.removeAll(ofAnyAge.getOrDefault(gap.getKey().ofAnyAge(), Set.of()));
            voters.removeIf(member -> !having.contains(member) && !lacking.contains(member));
            Vote.Outcome outcome = vote(gap.getKey(), having, lacking);
            // Such witnesses provide no snapshot, so their pages cannot spread, and a rewind from this node would
            // destroy them. A damaged leader is not one of them, because it provides a snapshot after its repair.
            boolean areUnusable = having.stream()
                    .allMatch(member ->
                            conditions.get(member) == Question.Condition.UNUSABLE && !comparison.isLeader(member));
            if (outcome == Vote.Outcome.WITH_MAJORITY || (outcome != Vote.Outcome.LOST && !areUnusable)) {
                unproven.put(gap.getKey(), having);
                states.add(stateAfter(outcome));
            }
        }
        lostPages.keySet().removeAll(unproven.keySet());
        disagreement = unproven.isEmpty() ? null : new Disagreement(unproven, members, voters, Collections.min(states));
    }

    private State stateAfter(Vote.Outcome unproven) {
        if (unproven == Vote.Outcome.TIED) {
            return own.node().primary() == null ? State.TIED : State.TIED_AS_LEADER;
        }
        return unproven == Vote.Outcome.OPEN ? State.OPEN : State.WITH_MAJORITY;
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
        List<NodeId> witnesses =
                lostPages.values().stream().flatMap(Set::stream).toList();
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
        Catalogs catalogs = readCatalogs(folders::contains);
        ofFiles.retainAll(fileProblems(catalogs));
        if (catalogs.errors().isEmpty()) {
            lostPages.keySet().removeIf(gap -> !catalogs.uses(gap.blocks()));
            invalidPages.keySet().removeIf(blocks -> !catalogs.mayUse(blocks));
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
        lostPages.forEach((gap, members) -> all.add(new Finding(
                Finding.Kind.LOST_PAGES,
                gap.blocks().file(),
                "blocks " + gap.blocks().from() + " to " + (gap.blocks().until() - 1)
                        + " are missing or zeros, but not at the members "
                        + members.stream().map(NodeId::value).sorted().toList())));
        return all;
    }
}
