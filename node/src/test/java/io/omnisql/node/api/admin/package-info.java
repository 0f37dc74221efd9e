/** Tests of the admin API over HTTP. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.api.admin;
