/** The one budget for all memory that clients make a node keep. */
@org.jspecify.annotations.NullMarked
package io.omnisql.session.memory;
