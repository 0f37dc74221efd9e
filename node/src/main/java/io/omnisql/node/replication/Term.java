package io.omnisql.node.replication;

import io.omnisql.omnipaxos.NodeId;

/**
 * The time in which one run of one primary admits clients. A term ends with all its sessions and never resumes.
 *
 * @param node the leader, which runs the primary
 * @param id random; differs from the ids of all other terms
 */
public record Term(NodeId node, long id) {}
