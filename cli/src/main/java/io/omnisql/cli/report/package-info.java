/** Reports about a whole cluster: its status and the support bundle. */
@NullMarked
package io.omnisql.cli.report;

import org.jspecify.annotations.NullMarked;
