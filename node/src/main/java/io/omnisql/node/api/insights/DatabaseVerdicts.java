package io.omnisql.node.api.insights;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Decides from the statistics of all nodes which indexes are unused, and which tables need a vacuum. */
final class DatabaseVerdicts {
    /** A weekly job must have had its turn. */
    static final Duration COUNTED_MIN = Duration.ofDays(7);

    private static final int ENTRIES_MAX = 100;
    private static final int NAMES_MAX = 5;

    private final Survey survey;

    /** By the name of the database, and by node. */
    private final SortedMap<String, SortedMap<Long, Findings.Database>> databases = new TreeMap<>();

    /** Leaves out the databases that are not admitted. */
    DatabaseVerdicts(Survey survey, Predicate<String> isAdmitted) {
        this.survey = survey;
        survey.answers()
                .forEach((node, findings) -> findings.databases().stream()
                        .filter(database -> isAdmitted.test(database.name()))
                        .forEach(database -> databases
                                .computeIfAbsent(database.name(), _ -> new TreeMap<>())
                                .put(node, database)));
    }

    List<String> databases() {
        return List.copyOf(databases.keySet());
    }

    /** The indexes without a scan at any node that has answered, largest first. */
    InsightsReport.Section<InsightsReport.Index> indexes() {
        List<InsightsReport.Index> indexes = new ArrayList<>();
        SortedSet<Long> young = new TreeSet<>();
        databases.forEach((name, nodes) -> {
            List<InsightsReport.Index> found = indexes(name, nodes);
            indexes.addAll(found);
            nodes.forEach((node, database) -> {
                if (!found.isEmpty()
                        && database.problem() == null
                        && database.countedSeconds() < COUNTED_MIN.toSeconds()) {
                    young.add(node);
                }
            });
        });
        List<String> gaps = problems(_ -> true);
        if (!indexes.isEmpty() && !survey.silent().isEmpty()) {
            gaps.add(Survey.names(survey.silent().keySet())
                    + ": Without these statistics no index is known to be unused.");
        }
        if (!young.isEmpty()) {
            gaps.add(Survey.names(young) + ": Scans have been counted for less than " + COUNTED_MIN.toDays()
                    + " days, so a rare query may still need these indexes.");
        } else if (indexes.stream().anyMatch(index -> index.countedSeconds() < COUNTED_MIN.toSeconds())) {
            gaps.add("Some of these indexes were built less than " + COUNTED_MIN.toDays() + " days ago.");
        }
        if (databases.values().stream()
                .flatMap(nodes -> nodes.values().stream())
                .anyMatch(database -> database.unscanned().size() >= DatabaseStatistics.ENTRIES_MAX)) {
            gaps.add("Small indexes may be missing: each node reports " + DatabaseStatistics.ENTRIES_MAX
                    + " for a database.");
        }
        indexes.sort(Comparator.comparingLong(InsightsReport.Index::bytes).reversed());
        return section(indexes, gaps);
    }

    private List<InsightsReport.Index> indexes(String database, Map<Long, Findings.Database> nodes) {
        List<Findings.Database> read =
                nodes.values().stream().filter(each -> each.problem() == null).toList();
        if (read.isEmpty()) {
            return List.of();
        }
        Map<Long, Long> counted = countedSeconds(read.getFirst());
        for (Findings.Database other : read) {
            Map<Long, Long> there = countedSeconds(other);
            counted.keySet().retainAll(there.keySet());
            counted.replaceAll((oid, seconds) -> Math.min(seconds, there.getOrDefault(oid, 0L)));
        }
        boolean isComplete =
                survey.silent().isEmpty() && read.size() == survey.answers().size();
        List<InsightsReport.Index> indexes = new ArrayList<>();
        for (Findings.Index index : read.getFirst().unscanned()) {
            Long seconds = counted.get(index.oid());
            if (seconds != null) {
                boolean isUnused = isComplete && seconds >= COUNTED_MIN.toSeconds();
                indexes.add(new InsightsReport.Index(
                        database, index.name(), index.table(), index.bytes(), isUnused, seconds));
            }
        }
        return indexes;
    }

    /** For how long a node has seen no scan, by the object ids of the indexes. */
    private static Map<Long, Long> countedSeconds(Findings.Database database) {
        Map<Long, Long> seconds = new HashMap<>();
        database.unscanned()
                .forEach(index -> seconds.put(index.oid(), Math.min(index.ageSeconds(), database.countedSeconds())));
        return seconds;
    }

    /** The tables that the primary has yet to vacuum: first those that need freezing, and then by their dead rows. */
    InsightsReport.Section<InsightsReport.Table> tables() {
        List<Long> primaries = survey.answers().entrySet().stream()
                .filter(answer -> answer.getValue().primary())
                .map(Map.Entry::getKey)
                .toList();
        if (primaries.size() != 1) {
            return section(List.of(), List.of("Only the leader counts dead rows, and its statistics are missing."));
        }
        List<InsightsReport.Table> tables = new ArrayList<>();
        databases.forEach((name, nodes) -> nodes.values().stream()
                .flatMap(database -> database.overdue().stream())
                .forEach(table -> tables.add(new InsightsReport.Table(
                        name,
                        table.name(),
                        table.liveRows(),
                        table.deadRows(),
                        table.transactionIdAge(),
                        table.needsFreezing(),
                        table.vacuumedAt(),
                        table.autovacuum()))));
        tables.sort(Comparator.comparing(InsightsReport.Table::needsFreezing)
                .thenComparingLong(InsightsReport.Table::deadRows)
                .reversed());
        return section(tables, problems(primaries::contains));
    }

    /** One sentence for each node and cause, about the databases that the node has not read. */
    private List<String> problems(Predicate<Long> isNeeded) {
        List<String> sentences = new ArrayList<>();
        for (long node : survey.answers().keySet().stream().filter(isNeeded).toList()) {
            Map<String, List<String>> byCause = new LinkedHashMap<>();
            databases.forEach((name, nodes) -> {
                Findings.Database database = nodes.get(node);
                String cause =
                        database == null ? "it lags behind, or the database is being dropped" : database.problem();
                if (cause != null) {
                    byCause.computeIfAbsent(cause, _ -> new ArrayList<>()).add(name);
                }
            });
            byCause.forEach((cause, names) ->
                    sentences.add("Node " + node + " has not read the databases " + some(names) + ": " + cause));
        }
        return sentences;
    }

    private static String some(List<String> names) {
        String first = names.stream().limit(NAMES_MAX).collect(Collectors.joining(", "));
        return names.size() > NAMES_MAX ? first + " and " + (names.size() - NAMES_MAX) + " more" : first;
    }

    /** The first entries, and a remark if there are more. */
    static <T> InsightsReport.Section<T> section(List<T> entries, List<String> gaps) {
        List<String> all = new ArrayList<>(gaps);
        if (entries.size() > ENTRIES_MAX) {
            all.add("Only the first " + ENTRIES_MAX + " are listed.");
        }
        return new InsightsReport.Section<>(entries.stream().limit(ENTRIES_MAX).toList(), all);
    }
}
