package io.omnisql.admin;

import java.util.UUID;

/** The cluster that has lost its quorum. */
public record RecoveryRequest(UUID clusterUid) {}
