package io.omnisql.operator.api;

import io.fabric8.kubernetes.api.model.apiextensions.v1.ValidationRule;
import io.fabric8.kubernetes.api.model.apiextensions.v1.ValidationRuleBuilder;
import io.omnisql.base.settings.ParameterCatalog;
import io.omnisql.base.settings.PostgresVersion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The rules for PostgreSQL's parameters: their names, and the types and ranges of common ones. A new cluster has no node that could check
 * them. The ranges are PostgreSQL's own; ParameterRangesTest writes them to the file.
 *
 * <p>A value is an integer or a string. Kubernetes 1.33 ignores its maximum length when it estimates the cost of a rule, and limits the sum of
 * all costs. So the rules read a value as rarely as possible, with short patterns.
 */
public final class ParameterRules {
    private static final Path RANGES = Path.of("src/test/resources/postgresql-parameters.txt");

    /**
     * Ranges that differ from PostgreSQL's own because of the resources of a pod. Pods have no huge pages, and the
     * PostgreSQL of the image supports more compression methods than the embedded one.
     */
    private static final Map<String, String> OTHERS = Map.of(
            "autovacuum_max_workers", "autovacuum_max_workers|integer||1|64|",
            "huge_pages", "huge_pages|enum||||off,try",
            "max_wal_size", "max_wal_size|integer|MB|32|2147483647|",
            "min_wal_size", "min_wal_size|integer|MB|32|2147483647|",
            "wal_buffers", "wal_buffers|integer|8kB|-1|8192|",
            "wal_compression", "wal_compression|enum||||off,on,pglz,lz4,zstd");

    /** Parameters whose values the node checks itself. It accepts only whole numbers. */
    private static final String CHECKED_BY_THE_NODE = """
            logical_decoding_work_mem|whole|kB|64|2147483647|
            max_connections|whole||1|10000|
            max_locks_per_transaction|whole||10|999999|
            max_logical_replication_workers|whole||0|262143|
            max_parallel_apply_workers_per_subscription|whole||0|1024|
            max_prepared_transactions|whole||0|262143|
            max_replication_slots|whole||1|262143|
            max_slot_wal_keep_size|whole|MB|-1|2147483647|
            max_sync_workers_per_subscription|whole||0|262143|
            max_wal_senders|whole||4|262143|
            max_worker_processes|whole||0|262143|
            shared_preload_libraries|string||||
            wal_level|enum||||replica,logical
            """;

    /** Sizes in kB. */
    private static final Map<String, String> SIZES =
            Map.of("B", "0.0009765625", "kB", "1.0", "MB", "1024.0", "GB", "1048576.0", "TB", "1073741824.0");

    /** Times in milliseconds. */
    private static final Map<String, String> TIMES =
            Map.of("us", "0.001", "ms", "1.0", "s", "1000.0", "min", "60000.0", "h", "3600000.0", "d", "86400000.0");

    /**
     * Whether the name n differs from the key k only in case, or only in an eighth of k and the character after it. CEL has no edit distance,
     * and a comparison at every position would cost too much.
     */
    private static final String IS_SIMILAR = """
            n == k.lowerAscii() || (size(n) - size(k) in [-1, 0, 1] && [0, 1, 2, 3, 4, 5, 6, 7].exists(i, \
            n.startsWith(k.substring(0, size(k) * i / 8)) && (i == 7 || n.endsWith(k.substring(size(k) * (i + 1) / 8 + 1)))))""";

    private ParameterRules() {}

    /** The rules, sorted by the parameter's name. */
    static List<ValidationRule> all() {
        return ranges().stream()
                .filter(fields -> !fields[1].equals("string"))
                .map(ParameterRules::rule)
                .toList();
    }

    /** Allows the names that a node allows, and those of the form LIBRARY.NAME. */
    static ValidationRule names() {
        String names = "['%s']".formatted(String.join("', '", ParameterCatalog.names()));
        String isAllowed =
                "k in %s || k.matches('^[a-z][a-z0-9_]{0,62}([.][a-z][a-z0-9_]{0,62}){1,3}$')".formatted(names);
        String allowed =
                "only these of PostgreSQL's parameters can be set: those that docs/parameters.md does not list as reserved, in lower case";
        return new ValidationRuleBuilder()
                .withRule("self.all(k, %s)".formatted(isAllowed))
                .withMessage(allowed)
                .withMessageExpression("""
                        self.map(k, !(%s), [%s.filter(n, %s)].map(similar, size(similar) == 0 \
                        ? "%%s is unknown or reserved; %s".format([k]) \
                        : "%%s is unknown or reserved: did you mean %%s?".format([k, similar[0]]))[0])[0]""".formatted(isAllowed, names, IS_SIMILAR, allowed))
                .build();
    }

    /** For the object with the fields version and parameters. */
    static ValidationRule namesOf(PostgresVersion version) {
        String missing = "['%s']".formatted(String.join("', '", ParameterCatalog.missingIn(version)));
        return new ValidationRuleBuilder()
                .withRule(
                        "!(has(self.version) ? self.version : '%s').startsWith('%s') || !has(self.parameters) || !%s.exists(name, name in self.parameters)"
                                .formatted(PostgresVersion.DEFAULT, version, missing))
                .withMessage("PostgreSQL %s has none of these parameters: %s"
                        .formatted(version, String.join(", ", ParameterCatalog.missingIn(version))))
                .build();
    }

    /** For the template of groups, whose nodes refuse these parameters. */
    static ValidationRule noSessionDefaults() {
        var names = ParameterCatalog.names().stream()
                .filter(ParameterCatalog::isSessionDefault)
                .toList();
        return new ValidationRuleBuilder()
                .withRule("!['%s'].exists(name, name in self.postgresql.parameters)"
                        .formatted(String.join("', '", names)))
                .withMessage(
                        "postgresql.parameters cannot have defaults of sessions, such as timezone or statement_timeout: routers would not know them. Use ALTER ROLE ... SET")
                .build();
    }

    /** Returns the smallest valid value of each parameter. */
    public static Map<String, String> leastValues() {
        var values = new TreeMap<String, String>();
        for (String[] fields : ranges()) {
            values.put(
                    fields[0],
                    switch (fields[1]) {
                        case "bool" -> "off";
                        case "enum" -> fields[5].substring(0, fields[5].indexOf(','));
                        case "string" -> "";
                        default -> fields[3];
                    });
        }
        return values;
    }

    /** Name, type, unit, minimum, maximum and words of each parameter. */
    private static List<String[]> ranges() {
        try {
            return Stream.concat(Files.readAllLines(RANGES).stream(), CHECKED_BY_THE_NODE.lines())
                    .sorted()
                    .map(line -> OTHERS.getOrDefault(line.substring(0, line.indexOf('|')), line))
                    .map(line -> line.split("\\|", -1))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** PostgreSQL's shared memory must fit into the container's, or the kernel kills it. */
    static ValidationRule sharedBuffers(boolean withReaders) {
        String buffers = "self.postgresql.parameters['shared_buffers']";
        String fits = "n * 2048.0 <= quantity(self.%s.postgres.memory).asApproximateFloat()";
        String readers = " && (!has(self.readers.resources) || %s)".formatted(fits.formatted("readers.resources"));
        return new ValidationRuleBuilder()
                .withRule("!('shared_buffers' in self.postgresql.parameters) || %s.all(n, %s%s)"
                        .formatted(
                                quantity(buffers, SIZES, "8kB"),
                                fits.formatted("resources"),
                                withReaders ? readers : ""))
                .withMessage(
                        "postgresql.parameters.shared_buffers must be at most half of resources.postgres.memory%s: PostgreSQL needs the rest for its sessions"
                                .formatted(withReaders ? ", also of that in readers" : ""))
                .build();
    }

    private static ValidationRule rule(String[] fields) {
        String name = fields[0];
        String value = "self['%s']".formatted(name);
        return switch (fields[1]) {
            case "bool" ->
                rule(
                        name,
                        "(type(%1$s) == int ? %1$s in [0, 1] : %1$s.lowerAscii() in ['on', 'off', 'true', 'false', 'yes', 'no', '1', '0'])"
                                .formatted(value),
                        "must be on or off");
            case "enum" ->
                rule(
                        name,
                        "%s in ['%s']".formatted(value, fields[5].replace(",", "', '")),
                        "must be one of " + fields[5].replace(",", ", "));
            default -> number(fields, value);
        };
    }

    private static ValidationRule number(String[] fields, String value) {
        String unit = fields[2];
        var units = unit.isEmpty() ? Map.<String, String>of() : unit.endsWith("B") ? SIZES : TIMES;
        String form = units.isEmpty() ? "^[-.\\d]+$" : "";
        if (fields[1].equals("whole")) {
            form = units.isEmpty() ? "^(0|[1-9]\\d*)$" : "^(-1|\\d{1,9} ?([kMGT]B)?)$";
        }
        String hasForm =
                form.isEmpty() ? "" : "(type(%1$s) == int || %1$s.matches(r'%2$s')) && ".formatted(value, form);
        String number = units.isEmpty() ? "[double(%s)]".formatted(value) : quantity(value, units, unit);
        double factor = units.isEmpty() ? 1 : factor(units, unit);
        String low = "n >= %s".formatted(decimal(Double.parseDouble(fields[3]) * factor));
        String high = "n <= %s".formatted(decimal(Double.parseDouble(fields[4]) * factor));
        boolean endless = fields[4].contains("e+");
        String message = endless
                ? "must be a number of at least " + fields[3]
                : "must be a number from %s to %s".formatted(fields[3], fields[4]);
        return rule(
                fields[0],
                "(%s%s.exists(n, %s%s))".formatted(hasForm, number, low, endless ? "" : " && " + high),
                units.isEmpty() ? message : message + " (%s), or with a unit: %s".formatted(unit, units(units)));
    }

    private static ValidationRule rule(String name, String holds, String message) {
        return new ValidationRuleBuilder()
                .withRule("!('%s' in self) || %s".formatted(name, holds))
                .withMessage(name + " " + message)
                .build();
    }

    /** A list with the value in kB or milliseconds, which is empty if its unit is unknown. */
    private static String quantity(String value, Map<String, String> units, String unit) {
        var table = new TreeMap<>(units);
        table.put("", decimal(factor(units, unit)));
        var entries = table.entrySet().stream()
                .map(entry -> "'%s': %s".formatted(entry.getKey(), entry.getValue()))
                .toList();
        return ("(type(%1$s) == int ? [double(%1$s) * %2$s] : [%1$s.find(r'[^-.\\d].*').trim()]"
                        + ".map(u, u in ['%3$s'], double(%1$s.find(r'^[-.\\d]+')) * {%4$s}[u]))")
                .formatted(value, table.get(""), String.join("', '", table.keySet()), String.join(", ", entries));
    }

    /** PostgreSQL counts some sizes in blocks of 8 kB. */
    private static double factor(Map<String, String> units, String unit) {
        return unit.equals("8kB") ? 8 : Double.parseDouble(units.get(unit));
    }

    private static String units(Map<String, String> units) {
        return String.join(", ", sorted(units));
    }

    private static List<String> sorted(Map<String, String> units) {
        return units.entrySet().stream()
                .sorted((one, other) ->
                        Double.compare(Double.parseDouble(one.getValue()), Double.parseDouble(other.getValue())))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static String decimal(double value) {
        String plain =
                new BigDecimal(Double.toString(value)).stripTrailingZeros().toPlainString();
        return plain.contains(".") ? plain : plain + ".0";
    }
}
