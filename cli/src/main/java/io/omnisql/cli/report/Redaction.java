package io.omnisql.cli.report;

import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Removes secrets and the text of SQL statements from logs and settings. */
final class Redaction {
    private static final String MASK = "[removed]";
    private static final String SECRET_NAME = "[\\w.-]{0,80}(?:password|passwd|secret|token|credentials?|[-_.]key|sig)";
    private static final int SECRET_LENGTH_MIN = 4;

    /** The messages about the server itself. They quote files and positions, but no client's data. */
    private static final String ABOUT_SERVER =
            "(?:(?:checkpoint|restartpoint|recovery|redo|consistent recovery|starting|started streaming"
                    + "|listening on|database system|last completed transaction|invalid record|parameter|temporary file|automatic \\w+"
                    + "|could not (?:open|read|write|fsync|extend|truncate|remove|rename|link|fork|send|receive|resize|map)"
                    + "|[a-z ]{1,40} \\(PID)\\b)";

    /**
     * The start of any other message, up to its first colon or quote. PostgreSQL and its libraries, such as pgaudit, put values and
     * statements after one of these. The time of a statement stays.
     */
    private static final String BEFORE_DATA = "(?!" + ABOUT_SERVER + ")(?:duration: \\S{1,20} ms)?+[^:\"'\\\\\\n]*+";

    private static final String SEVERITY = "(?:DEBUG\\d?|INFO|NOTICE|WARNING|ERROR|LOG)";

    /** The first group of each match stays, and the rest is masked. */
    private static final List<Pattern> RULES = Stream.of(
                    // PostgreSQL's lines with statements or values. It indents their further lines with a tab.
                    "(?d)((?:STATEMENT|DETAIL|HINT|CONTEXT|QUERY): {2}|\\b(?:statement|plan|(?:execute|parse|bind) \\S{1,80}):\\s).*+(?:\\n\\t.*+)*+",
                    "(?d)(\\b" + SEVERITY + ": {2}(?:[0-9A-Z]{2}[0-9P][0-9A-Z]{2}: )?+" + BEFORE_DATA
                            + "(?:: ?)?+)(?=.|\\n\\t).*+(?:\\n\\t.*+)*+",
                    // The same in its JSON lines.
                    "(\"(?:statement|detail|hint|context|internal_query)\":\"|\\bplan:(?=\\\\n))(?:[^\"\\\\]++|\\\\.)*+",
                    "(\"error_severity\":\"" + SEVERITY + "\",(?:\"state_code\":\"\\w{5}\",)?\"message\":\""
                            + BEFORE_DATA + "(?:: ?)?+)(?:[^\"\\\\]++|\\\\.)++",
                    "(?d)(at or near |invalid input [^:\\n]{0,80}: )\\\\?\".*+(?:\\n\\t.*+)*+",
                    "(?s)(-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----).*?(?:-----END [A-Z ]{0,20}PRIVATE KEY-----|\\z)",
                    "(?i)(\\bpassword\\s+)(?:E?'|\\$\\w*\\$).*",
                    "(?i)(\\b(?:Bearer|Basic) )[\\w.~+/=-]{8,}",
                    "(://[^\\s:/@]{0,200}:)[^\\s@]{1,1000}(?=@)",
                    "(SCRAM-SHA-256\\$|AGE-SECRET-KEY-)[\\w+/=:$]+",
                    // First SQL statements of a cluster can create roles with passwords.
                    "(omnisql\\.bootstrap\\.sql=).*",
                    "(?i)(\"" + SECRET_NAME + "\"\\s*:\\s*\"|\"name\"\\s*:\\s*\"" + SECRET_NAME
                            + "\",\\s*\"value\"\\s*:\\s*\")(?:[^\"\\\\]++|\\\\.)*+",
                    "(?i)((?<![\\w.-])" + SECRET_NAME + " ?= ?)(?:'[^'\\n]*+'|[^\\s\\\\\"]++)")
            .map(Pattern::compile)
            .toList();

    private final List<String> secrets;

    /** Also removes these values wherever they stand. */
    Redaction(List<String> secrets) {
        this.secrets = secrets.stream()
                .filter(secret -> secret.length() >= SECRET_LENGTH_MIN)
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
    }

    String apply(String text) {
        // The end of a log may begin within a statement.
        String result = text.replaceFirst("(?d)\\A(?:\\t.*+\\n?)++", "");
        for (String secret : secrets) {
            result = result.replace(secret, MASK);
        }
        for (Pattern rule : RULES) {
            result = rule.matcher(result).replaceAll("$1" + MASK);
        }
        return result;
    }
}
