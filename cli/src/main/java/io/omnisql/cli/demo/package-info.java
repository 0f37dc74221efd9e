/** The local cluster of {@code omnisql demo}: nodes and a router as processes on the loopback address, and load for them. */
@NullMarked
package io.omnisql.cli.demo;

import org.jspecify.annotations.NullMarked;
