package io.omnisql.session.cluster;

import io.omnisql.omnipaxos.NodeId;

/** The time in which one run of the primary on this node admits clients. It ends with all its sessions. The id is random. */
public record Term(NodeId node, long id) {}
