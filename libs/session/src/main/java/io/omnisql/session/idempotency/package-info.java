/** Writes with an idempotency key: what identifies their request, and their stored results. */
@org.jspecify.annotations.NullMarked
package io.omnisql.session.idempotency;
