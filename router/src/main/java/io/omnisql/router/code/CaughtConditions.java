package io.omnisql.router.code;

import java.util.Set;
import java.util.regex.Pattern;

/** Says which errors of sharding a condition in an EXCEPTION clause could hide. */
final class CaughtConditions {
    /**
     * All codes and names of class 42, and those of the other classes that are about objects and not about rows: cursors (24, 34), transactions
     * (25), the state of an object (55), foreign tables (HV) and internal errors (XX).
     */
    private static final Pattern ABOUT_OBJECTS = Pattern.compile("""
            (24|25|34|42|HV|XX)\\w{3} | 55000
            | (undefined|duplicate|ambiguous)_(alias|column|cursor|database|function|object|parameter|prepared_statement|schema|table)
            | invalid_(\\w+_definition|cursor_(name|state)|foreign_key|name|recursion|transaction_state)
            | (syntax|grouping|windowing|internal)_error | (datatype|collation)_mismatch | indeterminate_(datatype|collation) | fdw_\\w+
            | cannot_coerce | generated_always | name_too_long | reserved_name | object_not_in_prerequisite_state | \\w+_sql_transaction
            """, Pattern.COMMENTS);

    private CaughtConditions() {}

    /** Takes the name or the code of an error, or of its class. */
    static Set<Feature> featuresOf(String condition) {
        return switch (condition) {
            case "assert_failure", "P0004", "plpgsql_error", "P0000" -> Set.of(Feature.CATCH_GUARDS);
            case "check_violation", "23514" -> Set.of(Feature.CATCH_CHECK);
            case "foreign_key_violation", "23503" -> Set.of(Feature.CATCH_FOREIGN_KEY);
            case "unique_violation", "23505", "exclusion_violation", "23P01" -> Set.of(Feature.CATCH_DUPLICATE);
            case "integrity_constraint_violation", "23000" ->
                Set.of(Feature.CATCH_CHECK, Feature.CATCH_FOREIGN_KEY, Feature.CATCH_DUPLICATE);
            case "insufficient_privilege", "42501" -> Set.of(Feature.CATCH_DENIAL);
            case "feature_not_supported",
                    "0A000",
                    "wrong_object_type",
                    "42809",
                    "invalid_table_definition",
                    "42P16",
                    "invalid_object_definition",
                    "42P17",
                    "invalid_column_reference",
                    "42P10",
                    "syntax_error_or_access_rule_violation",
                    "42000" -> Set.of(Feature.CATCH_PARTITIONING);
            default -> ABOUT_OBJECTS.matcher(condition).matches() ? Set.of(Feature.CATCH_OBJECTS) : Set.of();
        };
    }
}
