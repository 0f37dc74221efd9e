/** One client's transaction blocks, and their parts in the groups. */
@org.jspecify.annotations.NullMarked
package io.omnisql.router.transaction;
