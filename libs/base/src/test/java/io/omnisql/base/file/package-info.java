@org.jspecify.annotations.NullMarked
package io.omnisql.base.file;
