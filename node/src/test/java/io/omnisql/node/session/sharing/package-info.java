@org.jspecify.annotations.NullMarked
package io.omnisql.node.session.sharing;
