package io.omnisql.cli.command;

import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import io.omnisql.cli.system.TextFiles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Finds the cluster, and hands over to the script that the operator's Job also runs. */
@Command(
        name = "import",
        abbreviateSynopsis = true,
        description = {
            "Copy databases and roles of another PostgreSQL into the cluster.",
            "By default the database of the source's URI goes into the database omnisql, or PGDATABASE."
        })
final class ImportCommand implements Runnable {
    private static final String SOURCE = "OMNISQL_IMPORT_SOURCE";

    private final Invocation invocation;

    @Option(
            names = "--source-file",
            paramLabel = "FILE",
            description = "File with the source's URI or connection string. Default: the variable " + SOURCE + ".")
    @Nullable
    Path sourceFile;

    @Option(names = "--database", paramLabel = "NAME", description = "Copy it under its own name. May be repeated.")
    List<String> databases = new ArrayList<>();

    @Option(names = "--all-databases", description = "The same for all databases except postgres and templates.")
    boolean wantsAll;

    @Option(names = "--allow-other-collation", description = "Accept that text sorts in another order.")
    boolean allowsOtherCollation;

    @Option(names = "--roles", description = "No effect: every import keeps roles, owners and privileges.")
    boolean keepsRoles;

    @Option(names = "--require-equal-counts", description = "No effect: different row counts are always an error.")
    boolean requiresEqualCounts;

    @Option(names = "--check", description = "Only list what would not work.")
    boolean onlyChecks;

    ImportCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void run() {
        if (invocation.options().usesKubernetes(invocation.installation())) {
            throw new Failure(ExitCode.USAGE, "On Kubernetes, set spec.bootstrap.fromImport of a new cluster");
        }
        String source = source();
        if (invocation.database().router().isPresent()) {
            throw new Failure(ExitCode.USAGE, "This is a sharded database. Load a dump through its router instead");
        }
        Map<String, String> target = invocation.node(null).psql(false).environment();
        invocation.handOver(invocation
                .installation()
                .script("images/postgres/omnisql-import")
                .with(arguments())
                .with(target)
                .with(Map.of(SOURCE, source)));
    }

    /** It has a password, so it is never an argument. */
    private String source() {
        return Optional.ofNullable(sourceFile)
                .map(TextFiles::read)
                .or(() -> invocation.installation().variable(SOURCE))
                .filter(text -> !text.isBlank())
                .orElseThrow(() -> new Failure(
                        ExitCode.USAGE, "Write the source's URI into a file, and name it with --source-file FILE"));
    }

    private List<String> arguments() {
        List<String> arguments = new ArrayList<>();
        databases.forEach(name -> arguments.add("--database=" + name));
        if (wantsAll) {
            arguments.add("--all-databases");
        }
        if (allowsOtherCollation) {
            arguments.add("--allow-other-collation");
        }
        if (onlyChecks) {
            arguments.add("--check");
        }
        return arguments;
    }
}
