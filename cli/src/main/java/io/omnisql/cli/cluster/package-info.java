/** Finds the nodes of a cluster: on this machine, at given addresses, or on Kubernetes. */
@NullMarked
package io.omnisql.cli.cluster;

import org.jspecify.annotations.NullMarked;
