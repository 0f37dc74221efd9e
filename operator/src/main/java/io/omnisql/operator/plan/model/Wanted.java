package io.omnisql.operator.plan.model;

import java.time.Duration;

/**
 * The part of the spec that the planner uses.
 *
 * @param replicas number of voters, odd
 * @param paused the operator must not change the cluster
 * @param hibernate no node should run
 * @param keepClaims the volumes of removed members are kept
 * @param autoReplace members that lost their disk are replaced automatically
 * @param replaceAfter how long a pod may be unscheduled or terminating before its volume is replaced
 * @param progressDeadline how long a new pod may take to become ready
 * @param storageBytes size of new volumes
 */
public record Wanted(
        int replicas,
        boolean paused,
        boolean hibernate,
        boolean keepClaims,
        boolean autoReplace,
        Duration replaceAfter,
        Duration progressDeadline,
        long storageBytes) {}
