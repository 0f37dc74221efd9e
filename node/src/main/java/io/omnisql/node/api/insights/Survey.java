package io.omnisql.node.api.insights;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Collectors;

/**
 * The answers of all nodes to one {@link Question}, by their ids.
 *
 * @param silent the nodes without an answer, each with a sentence that says why
 */
record Survey(SortedMap<Long, Findings> answers, SortedMap<Long, String> silent) {
    /** One sentence for each different problem, which begins with the nodes that have it. */
    static List<String> describe(SortedMap<Long, String> problems) {
        Map<String, List<Long>> nodes = new LinkedHashMap<>();
        problems.forEach((node, problem) ->
                nodes.computeIfAbsent(problem, _ -> new ArrayList<>()).add(node));
        return nodes.entrySet().stream()
                .map(each -> names(each.getValue()) + ": " + each.getKey())
                .toList();
    }

    /** "Node 2" or "Nodes 1, 3". */
    static String names(Collection<Long> nodes) {
        return nodes.stream()
                .map(String::valueOf)
                .collect(Collectors.joining(", ", nodes.size() == 1 ? "Node " : "Nodes ", ""));
    }
}
