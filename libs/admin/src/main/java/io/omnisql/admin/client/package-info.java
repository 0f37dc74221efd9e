/** The client of a node's management port: admin API, health checks and metrics. */
@NullMarked
package io.omnisql.admin.client;

import org.jspecify.annotations.NullMarked;
