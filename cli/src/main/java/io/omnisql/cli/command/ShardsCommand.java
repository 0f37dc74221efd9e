package io.omnisql.cli.command;

import io.omnisql.cli.cluster.Survey;
import io.omnisql.cli.report.ShardList;
import picocli.CommandLine.Command;
import tools.jackson.databind.JsonNode;

@Command(
        name = "shards",
        abbreviateSynopsis = true,
        description = "Show the groups, ranges and recent moves of a sharded database. Name the cluster of group 1.")
final class ShardsCommand implements Runnable {
    private final Invocation invocation;

    ShardsCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void run() {
        JsonNode shards = Survey.of(invocation.database()).best().node().admin().get("shards");
        invocation.print(shards, ShardList.text(shards));
    }
}
