/** The time of day, as far as several machines agree on it. */
@org.jspecify.annotations.NullMarked
package io.omnisql.base.time;
