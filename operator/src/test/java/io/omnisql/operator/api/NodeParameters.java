package io.omnisql.operator.api;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The PostgreSQL parameters that the node allows, read from its source, because the operator does not depend on the
 * node.
 */
public final class NodeParameters {
    private static final Path SOURCE =
            Path.of("../libs/postgres/src/main/java/io/omnisql/postgres/server/PostgresParameters.java");

    private static final Pattern LIST = Pattern.compile("ALLOWED = new TreeSet<>\\(Set\\.of\\(\"\"\"([^\"]*)");
    private static final Pattern WITH_RULE = Pattern.compile("(?:Map\\.entry\\(|String [A-Z_]+ = )\"(\\w+)\"");
    private static final Pattern NAME = Pattern.compile("(\\w+)");

    private NodeParameters() {}

    /** Their names. */
    public static Set<String> names() {
        try {
            String source = Files.readString(SOURCE);
            var list = LIST.matcher(source);
            if (!list.find()) {
                throw new IllegalStateException(SOURCE + " does not contain the list of allowed parameters");
            }
            var names = new TreeSet<String>();
            NAME.matcher(list.group(1)).results().forEach(found -> names.add(found.group(1)));
            WITH_RULE.matcher(source).results().forEach(found -> names.add(found.group(1)));
            return names;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
