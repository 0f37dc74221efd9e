/** Text files that people write: settings, passwords and tokens. */
@org.jspecify.annotations.NullMarked
package io.omnisql.node.text;
