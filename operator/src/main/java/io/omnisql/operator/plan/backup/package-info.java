/** The status of backups and restores, and the plan of a standby cluster. */
@NullMarked
package io.omnisql.operator.plan.backup;

import org.jspecify.annotations.NullMarked;
