/** The Services and NetworkPolicies of a cluster. */
@NullMarked
package io.omnisql.operator.dependent.network;

import org.jspecify.annotations.NullMarked;
