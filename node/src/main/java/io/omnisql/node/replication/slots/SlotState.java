package io.omnisql.node.replication.slots;

import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The logical slots of the cluster, as the {@link SlotTable} stores them. The names of the components are its format.
 *
 * @param timeline of the primary that has written it
 * @param floor no present or future slot is before this position, so anchors may advance to it; 0 if members need no anchor
 */
record SlotState(int timeline, long floor, List<Slot> slots, List<Loss> losses) {
    static final SlotState EMPTY = new SlotState(0, 0, List.of(), List.of());

    private static final Duration LOSS_REPORTED = Duration.ofHours(1);
    private static final int LOSSES_MAX = 100;

    /** What a slot is, apart from its position. The database is an object id, which outlasts a renaming. */
    record Definition(String name, long database, String plugin, boolean failover, boolean twoPhase) {}

    /** A permanent slot, and the position that its consumer has confirmed. */
    record Slot(Definition definition, long position) {
        String name() {
            return definition.name;
        }
    }

    /** A slot that the cluster has given up. It is reported even if its consumer has created another one with that name. */
    record Loss(String name, String cause, long epochMillis) {}

    /** The losses that are still reported: the last one of each name, the newest first. */
    static List<Loss> recent(Collection<Loss> losses) {
        long since = System.currentTimeMillis() - LOSS_REPORTED.toMillis();
        Set<String> names = new HashSet<>();
        return losses.stream()
                .sorted(Comparator.comparingLong(Loss::epochMillis).reversed())
                .filter(loss -> loss.epochMillis > since && names.add(loss.name))
                .limit(LOSSES_MAX)
                .toList();
    }

    boolean needsAnchors() {
        return floor != 0;
    }

    Optional<Slot> oldest() {
        return slots.stream().min(Comparator.comparingLong(Slot::position));
    }

    /** Whether all slots can be restored from an anchor at this position, which is 0 for none. */
    boolean isCoveredBy(long anchor) {
        return slots.stream().allMatch(slot -> anchor != 0 && anchor <= slot.position);
    }

    /** What remains when anchors may be at this position, which is 0 for none. See {@link FloorOrigin}. */
    SlotState from(long position) {
        if (position <= floor) {
            return this;
        }
        List<Slot> kept =
                slots.stream().filter(slot -> slot.position >= position).toList();
        return new SlotState(timeline, kept.isEmpty() ? 0 : position, kept, losses);
    }

    List<Definition> definitions() {
        return slots.stream().map(Slot::definition).toList();
    }

    /** The slots and recent losses, by name. */
    List<SlotStatus> status(long walEnd) {
        Map<String, String> causes = recent(losses).stream().collect(Collectors.toMap(Loss::name, Loss::cause));
        var all = new TreeMap<String, SlotStatus>();
        causes.forEach((name, cause) -> all.put(name, new SlotStatus(name, null, cause)));
        for (Slot slot : slots) {
            all.put(
                    slot.name(),
                    new SlotStatus(slot.name(), Math.max(0, walEnd - slot.position), causes.get(slot.name())));
        }
        return List.copyOf(all.values());
    }
}
