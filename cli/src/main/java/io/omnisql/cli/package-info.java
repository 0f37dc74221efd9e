/** The command {@code omnisql}. It uses only the public interfaces of a node: the admin API, health checks, metrics and log files. */
@NullMarked
package io.omnisql.cli;

import org.jspecify.annotations.NullMarked;
