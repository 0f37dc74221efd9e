package io.omnisql.testkit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledIfEnvironmentVariable;

/**
 * Marks a cluster test that must begin on PostgreSQL 17, such as one with an earlier release. When the others run on a newer
 * version, Maven runs one of the node on 17 in a JVM of its own, and skips one of the router.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Tag("postgres17")
@DisabledIfEnvironmentVariable(
        named = "OMNISQL_TEST_POSTGRES_VERSION",
        matches = "(?!17$).+",
        disabledReason = "SKIPPED: this test needs PostgreSQL 17")
public @interface NeedsPostgres17 {}
