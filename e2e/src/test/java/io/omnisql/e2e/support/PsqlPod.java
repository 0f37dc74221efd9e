package io.omnisql.e2e.support;

import io.fabric8.kubernetes.client.dsl.ContainerResource;
import io.fabric8.kubernetes.client.dsl.ExecWatch;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A pod with psql that connects like an application, with the name of the Service. */
public final class PsqlPod {
    private static final long ANSWER_SECONDS_MAX = 60;

    private final ContainerResource pod;

    /** Runs its commands in this container. */
    public PsqlPod(ContainerResource pod) {
        this.pod = pod;
    }

    /** Returns the unaligned output of psql without headers. */
    public String query(String sql) {
        return run("psql", "-v", "ON_ERROR_STOP=1", "-Atc", sql);
    }

    /** Runs psql with additional environment variables. */
    public String queryWith(String sql, String... environment) {
        var command = new ArrayList<>(List.of("env"));
        command.addAll(List.of(environment));
        command.addAll(List.of("psql", "-v", "ON_ERROR_STOP=1", "-Atc", sql));
        return run(command.toArray(String[]::new));
    }

    /** Runs psql with the unchanged URI of the connection Secret. */
    public String queryByUri(String sql) {
        return run("sh", "-c", "psql \"$URI\" -v ON_ERROR_STOP=1 -Atc \"$0\"", sql);
    }

    /** Returns the error of a refused connection, with additional environment variables. */
    public String refusal(String... environment) {
        return refusalOf("SELECT 1", environment);
    }

    /** Returns the error of a refused statement with its SQLSTATE, with additional environment variables. */
    public String refusalOf(String sql, String... environment) {
        var command = new ArrayList<>(List.of("env"));
        command.addAll(List.of(environment));
        command.addAll(List.of("psql", "-v", "ON_ERROR_STOP=1", "-v", "VERBOSITY=verbose", "-Atc", sql));
        command.addAll(0, List.of("sh", "-c", "\"$@\" 2>&1 && exit 1 || exit 0", "sh"));
        return run(command.toArray(String[]::new));
    }

    /** Starts writers that insert rows until {@link Load#end}, with additional environment variables. */
    public Load load(int writers, String... environment) {
        String script = "rm -f /tmp/end /tmp/w*; for w in $(seq " + writers
                + "); do env \"$@\" sh /load/write.sh $w >/tmp/w$w 2>&1 & done";
        var command = new ArrayList<>(List.of("sh", "-c", script, "sh"));
        command.addAll(List.of(environment));
        run(command.toArray(String[]::new));
        return new Load(this, writers);
    }

    /** Runs a command and returns its output. Throws {@link IllegalStateException} if it fails. */
    public String run(String... command) {
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        try (ExecWatch exec = pod.writingOutput(out).writingError(err).exec(command)) {
            int code = exec.exitCode().get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
            if (code != 0) {
                throw new IllegalStateException(String.join(" ", command) + " ended with " + code + ": "
                        + err.toString(StandardCharsets.UTF_8));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException(String.join(" ", command), e);
        }
        return out.toString(StandardCharsets.UTF_8).strip();
    }
}
