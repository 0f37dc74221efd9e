/** What a new machine and a member exchange during {@code omnisql join}. */
@org.jspecify.annotations.NullMarked
package io.omnisql.admin.join;
