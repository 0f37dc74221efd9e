/** Calls the admin API of the nodes, and converts the answers to the values of the plan. */
@NullMarked
package io.omnisql.operator.reconcile.admin;

import org.jspecify.annotations.NullMarked;
