/** The fault campaign: each seed runs a new cluster with random features under random faults. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.cluster.campaign;
