/** Tests of the alert rules and the dashboard, with a real Prometheus that reads a real cluster. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.monitoring;
