/** The routes of the admin API and the metrics for backups. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.api.backup;
