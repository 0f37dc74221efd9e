@org.jspecify.annotations.NullMarked
package io.omnisql.node.api.insights;
