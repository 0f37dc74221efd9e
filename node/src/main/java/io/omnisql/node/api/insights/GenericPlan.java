package io.omnisql.node.api.insights;

import org.jspecify.annotations.Nullable;

/**
 * The plan of a statement, or the reason why it has none, as JSON for the console and the admin API.
 *
 * @param plannedAs the role whose privileges and search path the plan has
 * @param plan the output of EXPLAIN
 */
public record GenericPlan(
        String database,
        String text,
        String plannedAs,
        @Nullable String plan,
        @Nullable String problem) {}
