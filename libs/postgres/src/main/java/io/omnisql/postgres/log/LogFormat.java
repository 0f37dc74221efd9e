package io.omnisql.postgres.log;

/** One of the forms in which PostgreSQL prints its log. */
public sealed interface LogFormat permits TextFormat, JsonFormat {
    /** The complete lines of the message. */
    byte[] lines(LogMessage message);

    /** How the name of a file in this format ends. */
    String extension();
}
