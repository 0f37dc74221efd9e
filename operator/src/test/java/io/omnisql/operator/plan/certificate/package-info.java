/** Tests of {@code plan.certificate}. */
@NullMarked
package io.omnisql.operator.plan.certificate;

import org.jspecify.annotations.NullMarked;
