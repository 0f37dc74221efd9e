/** Plans the renewal of certificates and of their authority. */
@NullMarked
package io.omnisql.operator.plan.certificate;

import org.jspecify.annotations.NullMarked;
