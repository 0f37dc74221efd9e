/** Small files: text that people write, and state that must survive a power loss. */
@org.jspecify.annotations.NullMarked
package io.omnisql.base.file;
