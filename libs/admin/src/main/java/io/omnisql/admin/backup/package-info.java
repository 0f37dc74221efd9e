/** The answers of the admin API about backups, as far as clients use them. */
@NullMarked
package io.omnisql.admin.backup;

import org.jspecify.annotations.NullMarked;
