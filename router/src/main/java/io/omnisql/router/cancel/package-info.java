/** Cancel requests, which can arrive at any router. */
@org.jspecify.annotations.NullMarked
package io.omnisql.router.cancel;
