/** The messages of PostgreSQL's log: how they are parsed, chosen, freed of secrets and printed. Texts are raw: a character is one byte. */
@org.jspecify.annotations.NullMarked
package io.omnisql.postgres.log;
