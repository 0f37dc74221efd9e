/** The certificates of the node's ports. They are reloaded when their files change. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.runtime.tls;
