package io.omnisql.operator.plan.model;

import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.api.OmniSqlClusterStatus.Connection;
import java.time.Instant;

/**
 * The context in which a status is written.
 *
 * @param generation generation of the observed spec
 * @param selector label selector of the pods
 * @param previous the previous status
 */
public record StatusContext(
        long generation, String selector, Connection connection, OmniSqlClusterStatus previous, Instant now) {}
