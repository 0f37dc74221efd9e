package io.omnisql.node.replication.damage;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.omnisql.base.file.DurableFile;
import io.omnisql.base.health.Warning;
import io.omnisql.node.cluster.membership.Json;
import io.omnisql.omnipaxos.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * What the checks know about this node's copy. A file keeps confirmed damage and a {@link Surplus} across restarts; a
 * {@link Disagreement} is found again. Thread-safe; only changes wait for the disk.
 */
public final class DamageMark {
    static final int FINDINGS_MAX = 20;
    static final int SURPLUS_MAX = 256;

    private static final Logger LOG = Logger.getLogger(DamageMark.class);

    private final Path file;
    private final AtomicLong timesFound = new AtomicLong();
    private volatile List<Finding> findings = List.of();
    private volatile List<Blocks> surplus = List.of();
    private volatile boolean isLastCopy;
    private volatile @Nullable Disagreement disagreement;
    private boolean isStored = true; // Guarded by this.

    /** The contents of the file. */
    record Stored(
            List<Finding> findings,

            @JsonInclude(JsonInclude.Include.NON_EMPTY) @Nullable
            List<Blocks> surplus) {
        Stored { // A missing value fails here, and so makes the file unreadable.
            findings = List.copyOf(findings);
            surplus = surplus == null ? null : List.copyOf(surplus);
        }
    }

    /** Reads the file, if it exists. */
    public DamageMark(Path file) {
        this.file = file;
        if (Files.exists(file)) {
            try {
                Stored stored = Json.read(Files.readAllBytes(file), Stored.class);
                findings = stored.findings();
                surplus = Objects.requireNonNullElse(stored.surplus(), List.of());
            } catch (IOException e) {
                findings = List.of(new Finding(
                        Finding.Kind.UNREADABLE,
                        "../" + file.getFileName(),
                        "the record of earlier damage cannot be read"));
            }
        }
        if (isSet()) {
            LOG.warnf("This node's copy of the database was damaged before the restart: findings=%s", findings);
        }
    }

    /** Whether the copy is damaged. It is then no source of a rewind, a snapshot or a backup. */
    public boolean isSet() {
        return !findings.isEmpty();
    }

    /** Whether the copy is damaged and a better one may exist, so that PostgreSQL must not run on it. */
    public boolean needsReplacement() {
        return isSet() && !isLastCopy;
    }

    /** Why the node is not ready; empty if damage is no reason. */
    public Optional<String> problem() {
        return needsReplacement()
                ? Optional.of("the copy of the database is damaged; the node replaces it")
                : doubt().map(text -> "the copy of the database may be damaged: " + text);
    }

    /** Whether the copy differs from others so that it may be the wrong one. It then serves no client and does not lead. */
    public boolean isWithheld() {
        Disagreement known = disagreement;
        return !surplus.isEmpty() || (known != null && known.withholds());
    }

    /** The members to which this node should hand over if it leads: after a tie, those that have the pages. */
    public List<NodeId> successors() {
        Disagreement known = disagreement;
        return known != null && known.isTie() ? List.copyOf(known.witnesses()) : List.of();
    }

    private Optional<String> doubt() {
        return isWithheld() ? difference() : Optional.empty();
    }

    /** How the copy differs from that of another member, for a person. */
    Optional<String> difference() {
        return surplus.stream()
                .findFirst()
                .map(blocks -> "this node has pages of " + blocks.file()
                        + " that a majority lacks; compare the table at the nodes, and replace the wrong copy")
                .or(() -> Optional.ofNullable(disagreement).map(Disagreement::text));
    }

    /** The warning that the members' copies differ, if they do. */
    public List<Warning> warnings() {
        return difference().map(text -> new Warning("copies_differ", text)).stream()
                .toList();
    }

    List<Blocks> surplus() {
        return surplus;
    }

    synchronized void addSurplus(List<Blocks> reported) {
        List<Blocks> known = surplus;
        List<Blocks> all = Stream.concat(known.stream(), reported.stream().filter(blocks -> !blocks.isWithin(known)))
                .limit(SURPLUS_MAX)
                .toList();
        if (!all.equals(known)) {
            surplus = all;
            isStored = false;
            store();
            LOG.errorf(
                    "This node keeps its copy, but serves no client from it: difference=%s",
                    difference().orElseThrow());
        }
    }

    /** Does nothing if a member has reported other pages since {@code known}. */
    synchronized void clearSurplus(List<Blocks> known) {
        if (!known.isEmpty() && known.equals(surplus)) {
            surplus = List.of();
            isStored = false;
            store();
            LOG.info("This node no longer has pages that a majority lacks");
        }
    }

    @Nullable
    Disagreement disagreement() {
        return disagreement;
    }

    /** Does nothing if another check has changed it since this one began with {@code known}. */
    synchronized void changeDisagreement(@Nullable Disagreement known, @Nullable Disagreement found) {
        if (!Objects.equals(known, disagreement)) {
            return;
        }
        disagreement = found;
        if (found != null && (known == null || !known.text().equals(found.text()))) {
            LOG.warnf("The members' copies differ, and all are kept: difference=%s", found.text());
        } else if (found == null && known != null) {
            LOG.info("The members' copies no longer differ");
        }
    }

    /** How often this run of the node has found its copy damaged. */
    public long timesFound() {
        return timesFound.get();
    }

    /** Throws {@link IOException} if the copy is damaged, or {@link #isWithheld withheld}. */
    public void requireIntact() throws IOException {
        List<Finding> known = findings;
        if (!known.isEmpty()) {
            throw new IOException("The source has a damaged copy: " + known.getFirst());
        }
        Optional<String> doubt = doubt();
        if (doubt.isPresent()) {
            throw new IOException("The source may have a damaged copy: " + doubt.get());
        }
    }

    List<Finding> findings() {
        return findings;
    }

    /** Keeps the first findings, and prefers those that can cause wrong results. */
    synchronized void add(List<Finding> found) {
        List<Finding> all = Stream.concat(findings.stream(), found.stream())
                .distinct()
                .sorted(Comparator.comparing(finding -> !finding.isSilent()))
                .limit(FINDINGS_MAX)
                .toList();
        if (!all.equals(findings)) {
            timesFound.addAndGet(isSet() ? 0 : 1);
            findings = all;
            isStored = false;
            store();
            LOG.errorf("This node's copy of the database is damaged: findings=%s", all);
        }
    }

    /** Writes the file if it is out of date. On a full disk the mark counts nevertheless, and the caller tries again. */
    synchronized void store() {
        try {
            if (!isStored) {
                write(findings, surplus);
            }
        } catch (IOException e) {
            LOG.debugf("The damage is not recorded yet: cause=%s", e.getMessage());
        }
    }

    private void write(List<Finding> allFindings, List<Blocks> allSurplus) throws IOException {
        if (allFindings.isEmpty() && allSurplus.isEmpty()) {
            DurableFile.delete(file);
        } else {
            DurableFile.write(file, Json.write(new Stored(allFindings, allSurplus)));
        }
        isStored = true;
    }

    synchronized void setLastCopy(boolean isLast) {
        if (isLast && !isLastCopy) {
            LOG.warn("No member has an intact copy, so this node keeps its damaged one. Repair it or restore a backup");
        }
        isLastCopy = isLast;
    }

    /** The copy was replaced. */
    public synchronized void clear() throws IOException {
        surplus = List.of();
        clearFindings();
    }

    /** The copy was repaired. */
    synchronized void clearFindings() throws IOException {
        write(List.of(), surplus);
        if (isSet()) {
            LOG.info("This node's copy of the database is no longer damaged");
        }
        findings = List.of();
        disagreement = null;
        isLastCopy = false;
    }
}
