package io.omnisql.node.api.insights;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Adds up the counters of each statement over all nodes, and only then chooses the costliest. */
final class StatementRanking {
    /** The number of statements that a report has for each order. */
    static final int RANKS = 50;

    private static final Comparator<Sum> BY_TOTAL = descending(Sum::totalMillis);
    private static final List<Comparator<Sum>> ORDERS =
            List.of(BY_TOTAL, descending(sum -> sum.totalMillis() / sum.calls()), descending(Sum::calls));

    private final Survey survey;
    private final List<Sum> sums;
    private final List<Sum> leaders;

    /** The counters of one statement, by node. */
    private record Sum(String id, SortedMap<Long, Findings.Counters> nodes) {
        long of(ToLongFunction<Findings.Counters> counter) {
            return nodes.values().stream().mapToLong(counter).sum();
        }

        long calls() {
            return of(Findings.Counters::calls);
        }

        double totalMillis() {
            return nodes.values().stream()
                    .mapToDouble(Findings.Counters::totalMillis)
                    .sum();
        }

        InsightsReport.Statement with(Findings.Text text) {
            return new InsightsReport.Statement(
                    id,
                    text.database(),
                    text.role(),
                    text.text(),
                    text.cut(),
                    calls(),
                    totalMillis(),
                    nodes.values().stream()
                            .mapToDouble(Findings.Counters::maxMillis)
                            .max()
                            .orElse(0),
                    of(Findings.Counters::rows),
                    of(Findings.Counters::blocksHit),
                    of(Findings.Counters::blocksRead),
                    nodes.entrySet().stream()
                            .map(node -> new InsightsReport.Share(
                                    node.getKey(),
                                    node.getValue().calls(),
                                    node.getValue().totalMillis()))
                            .toList());
        }
    }

    StatementRanking(Survey survey) {
        Map<String, Sum> byId = new HashMap<>();
        survey.answers()
                .forEach((node, findings) -> findings.statements()
                        .counters()
                        .forEach(counters -> byId.computeIfAbsent(counters.id(), id -> new Sum(id, new TreeMap<>()))
                                .nodes
                                .put(node, counters)));
        this.survey = survey;
        this.sums = List.copyOf(byId.values());
        this.leaders = ORDERS.stream()
                .flatMap(order -> byId.values().stream().sorted(order).limit(RANKS))
                .distinct()
                .sorted(BY_TOTAL)
                .toList();
    }

    private static Comparator<Sum> descending(ToDoubleFunction<Sum> measure) {
        return Comparator.comparingDouble(measure).reversed().thenComparing(Sum::id);
    }

    /** The statements whose texts the report needs. */
    List<String> ids() {
        return leaders.stream().map(Sum::id).toList();
    }

    /** The section of the report, with the texts for {@link #ids}. */
    InsightsReport.Statements with(Map<String, Findings.Text> texts) {
        SortedMap<Long, String> problems = new TreeMap<>();
        survey.answers().forEach((node, findings) -> {
            String problem = findings.statements().problem();
            if (problem != null) {
                problems.put(node, problem);
            }
        });
        List<InsightsReport.Statement> entries = leaders.stream()
                .flatMap(sum -> Stream.ofNullable(texts.get(sum.id)).map(sum::with))
                .toList();
        List<String> gaps = new ArrayList<>(Survey.describe(problems));
        if (entries.size() < leaders.size()) {
            gaps.add("Statements are left out, because no node has sent their texts: "
                    + (leaders.size() - entries.size()) + ". Try again.");
        }
        return new InsightsReport.Statements(
                entries,
                gaps,
                sums.stream().mapToLong(Sum::calls).sum(),
                sums.stream().mapToDouble(Sum::totalMillis).sum(),
                survey.answers().values().stream()
                        .anyMatch(findings -> findings.statements().hidesRoles()));
    }
}
