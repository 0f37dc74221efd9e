/** The input of all generated objects: the desired state, names, labels and ports. */
@NullMarked
package io.omnisql.operator.dependent.desired;

import org.jspecify.annotations.NullMarked;
