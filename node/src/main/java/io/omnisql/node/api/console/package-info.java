/** The node's side of the web console: its pages, its logins, and the calls that the pages make. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.api.console;
