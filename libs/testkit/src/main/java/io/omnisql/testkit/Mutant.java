package io.omnisql.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;

/** The replacement of a piece of code that occurs once in its file. White space in that piece does not matter. */
public record Mutant(String fault, String file, String code, String replacement) {
    /**
     * Compiles the changed file into {@code folder}, and tries seeds until one fails. The real code must pass with that seed.
     *
     * @param root the package with the file and the simulator
     * @param simulation has the method {@code public static String violation(long seed)}
     */
    public void assertFound(String root, Class<?> simulation, int seedsMax, Path folder)
            throws IOException, ReflectiveOperationException {
        compile(mutate(Path.of("src/main/java", root.replace('.', '/'), file + ".java"), folder), folder);

        long seed = 0;
        String violation = "";
        try (var loader = new Loader(
                root,
                folder.toUri().toURL(),
                origin(simulation),
                Path.of("target/classes").toUri().toURL())) {
            Method run = loader.loadClass(simulation.getName()).getMethod("violation", long.class);
            while (violation.isEmpty() && seed < seedsMax) {
                seed++;
                violation = String.valueOf(run.invoke(null, seed));
            }
        }

        System.out.printf("Mutant: %s: seed %d: %s%n", this, seed, violation);
        assertThat(violation).as("violation by the mutant").isNotEmpty();
        assertThat(simulation.getMethod("violation", long.class).invoke(null, seed))
                .as("violation by the real code with seed " + seed)
                .isEqualTo("");
    }

    private Path mutate(Path original, Path folder) throws IOException {
        String source = Files.readString(original);
        Pattern tokens = Pattern.compile(Pattern.compile("\\w+|\\S")
                .matcher(code)
                .results()
                .map(MatchResult::group)
                .map(Pattern::quote)
                .collect(Collectors.joining("\\s*")));
        assertThat(tokens.matcher(source).results())
                .as("occurrences of the code in " + original)
                .hasSize(1);
        Path changed = folder.resolve(original.getFileName());
        Files.writeString(changed, tokens.matcher(source).replaceFirst(Matcher.quoteReplacement(replacement)));
        return changed;
    }

    private static void compile(Path source, Path folder) {
        String path = System.getProperty("java.class.path");
        String[] arguments = {"-proc:none", "-nowarn", "-d", folder.toString(), "-cp", path, source.toString()};
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .as("result of the compiler")
                .isZero();
    }

    private static URL origin(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation();
    }

    @Override
    public String toString() {
        return fault;
    }

    /** Loads its own copy of one package and of those below it. All other classes are shared. */
    private static final class Loader extends URLClassLoader {
        private final String prefix;

        Loader(String root, URL... path) {
            super(path, Mutant.class.getClassLoader());
            this.prefix = root + ".";
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith(prefix)) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }
}
