/** The objects of the gateways. */
@NullMarked
package io.omnisql.operator.dependent.gateway;

import org.jspecify.annotations.NullMarked;
