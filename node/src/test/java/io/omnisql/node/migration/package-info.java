/** Tests of the rules of the migration. The tests with old releases are among those of clusters. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.migration;
