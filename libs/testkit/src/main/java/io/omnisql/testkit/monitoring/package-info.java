/** A real Prometheus, with the alert rules and the dashboards that users get. */
@org.jspecify.annotations.NullMarked
package io.omnisql.testkit.monitoring;
