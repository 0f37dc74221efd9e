/** Brings the notifications of all groups to the clients that listen. */
@org.jspecify.annotations.NullMarked
package io.omnisql.router.notify;
