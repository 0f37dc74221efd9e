/** Changes a cluster: the planned action, the size of volumes, roles and databases, the import, and the preparation of a deletion. */
@NullMarked
package io.omnisql.operator.reconcile.execute;

import org.jspecify.annotations.NullMarked;
