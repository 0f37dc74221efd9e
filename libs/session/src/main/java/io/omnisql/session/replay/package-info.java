/** What is needed to replay a transaction block on another server. */
@org.jspecify.annotations.NullMarked
package io.omnisql.session.replay;
