/** When recurring work is due. */
@org.jspecify.annotations.NullMarked
package io.omnisql.backup.schedule;
