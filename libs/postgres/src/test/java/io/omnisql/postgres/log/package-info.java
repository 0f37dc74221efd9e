/** Tests of the messages of the log, without a server. */
@org.jspecify.annotations.NullMarked
package io.omnisql.postgres.log;
