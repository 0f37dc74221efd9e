/** Waiting and repeating on threads that may block. */
@org.jspecify.annotations.NullMarked
package io.omnisql.base.concurrent;
