/** Tests of the restore without a cluster. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.restore;
