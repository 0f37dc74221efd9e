/** Makes this machine a member of a cluster, for {@code omnisql init} and {@code omnisql join}. */
@org.jspecify.annotations.NullMarked
package io.omnisql.cli.machine;
