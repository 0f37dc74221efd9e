package io.omnisql.node.apply;

import io.omnisql.node.sql.RequestId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides which commands share a transaction. The decision changes only the speed, never the effects. After an error the groups are small
 * for a while, so that fewer commands are executed twice.
 */
final class Grouper {
    private static final int BYTES_MAX = 1 << 20;
    private static final int GROWTH = 2;

    private final int countMax;
    private final long windowSlots;
    private final DuplicateDetector duplicates;
    private int count;
    private long aloneFrom;
    private long aloneUntil;

    Grouper(int countMax, long windowSlots, DuplicateDetector duplicates) {
        this.countMax = countMax;
        this.windowSlots = windowSlots;
        this.duplicates = duplicates;
        this.count = countMax;
    }

    /** Whether the command reached its slot so late that a duplicate could no longer be detected. */
    boolean isExpired(DecidedCommand command) {
        return command.slot() - command.envelope().plannedAtIndex() > windowSlots;
    }

    /** The catalog's properties, and the index after the last DDL statement. */
    record CatalogState(CatalogTraits traits, long ddlIndex) {}

    /** Returns the command at {@code next} and the following ones that can share its transaction. */
    List<DecidedCommand> group(List<DecidedCommand> batch, int next, CatalogState now) {
        DecidedCommand first = batch.get(next);
        var group = new ArrayList<DecidedCommand>();
        group.add(first);
        if (mustBeAlone(first, now.traits)) {
            return group;
        }
        Set<RequestId> ids = new HashSet<>();
        ids.add(first.requestId());
        int bytes = first.bytes();
        for (int i = next + 1; i < batch.size() && group.size() < count; i++) {
            DecidedCommand command = batch.get(i);
            bytes += command.bytes();
            if (bytes > BYTES_MAX || !canJoin(command, first, now) || !ids.add(command.requestId())) {
                break;
            }
            group.add(command);
        }
        return group;
    }

    /** The last group succeeded: the next one may be larger. */
    void succeeded() {
        count = Math.min(countMax, count * GROWTH);
    }

    /** A command of the group failed. It must run alone; the commands before it may share a transaction. */
    void failed(List<DecidedCommand> group, int entry) {
        count = Math.max(1, entry);
        boolean isAllSuspect = aloneUntil > group.getLast().slot();
        if (!isAllSuspect) {
            aloneFrom = group.get(entry).slot();
            aloneUntil = aloneFrom + 1;
        }
    }

    /** The group failed as a whole: each of its commands must run alone. */
    void suspectAll(List<DecidedCommand> group) {
        aloneFrom = group.getFirst().slot();
        aloneUntil = group.getLast().slot() + 1;
    }

    private boolean canJoin(DecidedCommand command, DecidedCommand first, CatalogState now) {
        return command.envelope().sessionUser().equals(first.envelope().sessionUser())
                && !mustBeAlone(command, now.traits)
                && !command.isPlannedBefore(now.ddlIndex)
                && !isExpired(command)
                && !duplicates.mayKnow(command);
    }

    private boolean mustBeAlone(DecidedCommand command, CatalogTraits traits) {
        boolean isSuspect = command.slot() >= aloneFrom && command.slot() < aloneUntil;
        return isSuspect || traits.forbidsGroups() || command.isAlone();
    }
}
