/** Reads and caches the stored code of each database, which tells what a statement may do to its session. */
@org.jspecify.annotations.NullMarked
package io.omnisql.session.code;
