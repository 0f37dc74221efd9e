/** Plans the voters and their pods: bootstrap, membership changes, rollouts, repairs, fencing and the recovery from a lost quorum. */
@NullMarked
package io.omnisql.operator.plan.members;

import org.jspecify.annotations.NullMarked;
