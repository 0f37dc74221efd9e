package io.omnisql.cli.command;

import io.omnisql.cli.output.Progress;
import io.omnisql.cli.report.SupportBundle;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "support-bundle",
        abbreviateSynopsis = true,
        description = "Collect state, metrics and logs in a ZIP file, without secrets.")
final class SupportBundleCommand implements Runnable {
    private static final Duration USUAL_MAX = Duration.ofMinutes(10);
    private static final DateTimeFormatter FILE_NAME = DateTimeFormatter.ofPattern(
                    "'omnisql-support-'uuuuMMdd-HHmmss'.zip'")
            .withZone(ZoneOffset.UTC);

    private final Invocation invocation;

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "A new file. Default: omnisql-support-DATE-TIME.zip.")
    Path file = Path.of(FILE_NAME.format(Instant.now()));

    @Option(
            names = "--tail",
            paramLabel = "LINES",
            converter = Positive.class,
            description = "Last lines of each log (default: 10000).")
    int lines = 10_000;

    SupportBundleCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void run() {
        SupportBundle.Contents contents;
        try (Progress progress = invocation.progress(USUAL_MAX)) {
            contents = new SupportBundle(invocation.cluster(), lines).write(file, progress);
        }
        var text = new StringBuilder();
        contents.missing().forEach((part, cause) -> text.append("Missing: %s. %s\n".formatted(part, cause)));
        text.append("%s has %d parts. Read them before you pass it on."
                .formatted(file, contents.parts().size()));
        invocation.print(contents, text);
    }
}
