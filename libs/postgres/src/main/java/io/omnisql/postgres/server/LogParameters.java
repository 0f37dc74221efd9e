package io.omnisql.postgres.server;

import io.omnisql.postgres.log.JsonFormat;
import io.omnisql.postgres.log.LogFilter;
import io.omnisql.postgres.log.LogFormat;
import io.omnisql.postgres.log.LogHeader;
import io.omnisql.postgres.log.TextFormat;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * Divides the administrator's parameters of the log between PostgreSQL and the node. PostgreSQL always writes what {@link ServerLog} must
 * read, and the node prints what the administrator has chosen.
 *
 * @param hasClientData whether the log has the errors of statements, the additions to messages and bound values
 */
record LogParameters(Map<String, String> chosen, boolean hasClientData) {
    static final String PREFIX = "log_line_prefix";
    static final String DESTINATION = "log_destination";
    static final String LEVEL = "log_min_messages";
    static final String VERBOSITY = "log_error_verbosity";
    static final String STATEMENT_LEVEL = "log_min_error_statement";

    private static final String PREFIX_DEFAULT = "%m [%p] ";

    /** For a PostgreSQL whose output does not pass the node. */
    static final Map<String, String> UNFILTERED =
            Map.of(PREFIX, PREFIX_DEFAULT, LEVEL, "warning", VERBOSITY, "terse", STATEMENT_LEVEL, "panic");

    /** The values that PostgreSQL gets, whatever the administrator has chosen. */
    Map<String, String> ofServer() {
        var values = new LinkedHashMap<String, String>();
        values.put(PREFIX, LogHeader.PREFIX);
        // The collector would pass a warning on only after its commit has become visible.
        values.put("logging_collector", "off");
        values.put(DESTINATION, "stderr");
        values.put("lc_messages", "C");
        values.put(VERBOSITY, "verbose");
        values.put(LEVEL, LogFilter.LEVELS.contains(level()) ? "warning" : level());
        if (!hasClientData) {
            values.put(STATEMENT_LEVEL, "panic");
            values.put("log_parameter_max_length", "0");
            values.put("log_parameter_max_length_on_error", "0");
        }
        return values;
    }

    LogFilter filter(ClientLog clients) {
        String verbosity = chosen.getOrDefault(VERBOSITY, "default").toLowerCase(Locale.ROOT);
        return new LogFilter(hasClientData, level(), verbosity, Names.SUPERUSER, clients::addressOf);
    }

    LogFormat format() {
        return "jsonlog".equalsIgnoreCase(chosen.get(DESTINATION))
                ? new JsonFormat()
                : new TextFormat(chosen.getOrDefault(PREFIX, PREFIX_DEFAULT));
    }

    private String level() {
        return chosen.getOrDefault(LEVEL, "warning").toUpperCase(Locale.ROOT);
    }
}
