/** The Secrets with passwords, tokens and certificates. */
@NullMarked
package io.omnisql.operator.dependent.secret;

import org.jspecify.annotations.NullMarked;
