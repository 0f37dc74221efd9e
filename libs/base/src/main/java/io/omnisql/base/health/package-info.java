/** What the parts of a program report about their own state. */
@org.jspecify.annotations.NullMarked
package io.omnisql.base.health;
