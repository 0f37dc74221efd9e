package io.omnisql.node.gateway;

import io.omnisql.node.gateway.GatewayMessages.Bookmark;
import io.omnisql.node.gateway.GatewayMessages.Search;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Combines lost writes into few searches, because each makes a member read its log. A search begins at the earliest of its bookmarks, so a
 * slow write must not share one with recent writes: its part of the log may be long, or trimmed.
 */
final class Searches {
    /** Half of what a member keeps at least. */
    private static final int RECENT_ENTRIES = 5_000;

    private static final int IDS_MAX = 256;

    /** How long before the last known entry of its term a write was sent. */
    enum Age {
        RECENT,
        OLD
    }

    private Searches() {}

    /**
     * One search for each term that has writes of this age.
     *
     * @param lost the bookmark before each write, by its id
     * @param latest the last bookmark of each recent term
     */
    static List<Search> of(Map<String, Bookmark> lost, List<Bookmark> latest, Age age) {
        return lost.entrySet().stream()
                .filter(write -> ageOf(write.getValue(), latest) == age)
                .collect(Collectors.groupingBy(
                        write -> Objects.requireNonNull(write.getValue().point().term())))
                .values()
                .stream()
                .map(ofTerm -> search(ofTerm.subList(0, Math.min(ofTerm.size(), IDS_MAX))))
                .toList();
    }

    private static Age ageOf(Bookmark write, List<Bookmark> latest) {
        boolean isRecent = latest.stream()
                .anyMatch(last ->
                        Objects.equals(last.point().term(), write.point().term())
                                && last.index() - write.index() <= RECENT_ENTRIES);
        return isRecent ? Age.RECENT : Age.OLD;
    }

    private static Search search(List<Map.Entry<String, Bookmark>> writes) {
        Bookmark earliest = writes.stream()
                .map(Map.Entry::getValue)
                .min(Comparator.comparingLong(Bookmark::index))
                .orElseThrow();
        return new Search(
                earliest, writes.stream().map(Map.Entry::getKey).sorted().toList());
    }
}
