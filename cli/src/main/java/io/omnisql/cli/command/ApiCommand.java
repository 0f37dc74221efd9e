package io.omnisql.cli.command;

import io.omnisql.admin.client.AdminClient;
import io.omnisql.admin.client.Json;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import io.omnisql.cli.system.TextFiles;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

@Command(
        name = "api",
        abbreviateSynopsis = true,
        description = "Make any call of the admin API: GET without a body, POST with one.")
final class ApiCommand implements Runnable {
    private final Invocation invocation;

    @Parameters(index = "0", paramLabel = "CALL", description = "The path after /admin/v1/, such as roles.")
    String call = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "JSON",
            description = "The body, or - to read it from the input. Use - for passwords.")
    @Nullable
    String body;

    @Option(names = "--node", paramLabel = "NODE", description = "Its name or member id. Default: the leader.")
    @Nullable
    String chosen;

    ApiCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void run() {
        if (!call.matches("\\w[\\w.-]*+(?:/\\w[\\w.-]*+)*+")) {
            throw new Failure(ExitCode.USAGE, "A call is the path after /admin/v1/, such as membership");
        }
        Optional<JsonNode> request = Optional.ofNullable(body).map(this::parse);
        AdminClient admin = invocation.node(chosen).admin();
        JsonNode answer = request.isPresent() ? admin.post(call, request.get()) : admin.get(call);
        invocation.print(answer, Json.text(answer));
    }

    private JsonNode parse(String argument) {
        String text =
                argument.equals("-") ? TextFiles.read(invocation.terminal().in(), "the input") : argument;
        // The message does not quote the body, which may contain a password.
        return Json.parse(text)
                .filter(JsonNode::isObject)
                .orElseThrow(() -> new Failure(ExitCode.USAGE, "The body is not a JSON object"));
    }
}
