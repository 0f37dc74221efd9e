/** What a statement may do through the views, functions and triggers that it reaches. */
@org.jspecify.annotations.NullMarked
package io.omnisql.router.code;
