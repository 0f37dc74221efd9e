package io.omnisql.postgres.sql;

/** Marks the statements that OmniSQL runs as a client's role, so that they can be told from the client's in pg_stat_statements. */
public final class OwnStatements {
    /** It ends the text, because PostgreSQL 18 drops a comment before a statement. */
    public static final String MARK = "/* omnisql */";

    /** The application_name while a node prepares a session's statements at another backend, or counts its locks. */
    public static final String COPYING = "omnisql:copy";

    private OwnStatements() {}

    /** One statement, which must not end with a semicolon or a line comment, with the mark. */
    public static String marked(String sql) {
        return sql + " " + MARK;
    }
}
