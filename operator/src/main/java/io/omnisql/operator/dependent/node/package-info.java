/** The pods of members and read replicas, with their StatefulSets, settings and disruption budgets. */
@NullMarked
package io.omnisql.operator.dependent.node;

import org.jspecify.annotations.NullMarked;
