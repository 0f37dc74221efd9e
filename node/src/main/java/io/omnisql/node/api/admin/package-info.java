/** Status, health and metrics of a node, and the admin API, which passes requests to the membership package. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.api.admin;
