/** The number, the image and the status of the gateways. */
@NullMarked
package io.omnisql.operator.plan.gateway;

import org.jspecify.annotations.NullMarked;
