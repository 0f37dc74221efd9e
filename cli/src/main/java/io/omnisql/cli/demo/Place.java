package io.omnisql.cli.demo;

import io.omnisql.cli.cluster.LocalPorts;
import io.omnisql.cli.system.Installation;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Where the user wants the local cluster.
 *
 * @param givenPorts those of the option or the environment. They take precedence over the stored ones
 */
record Place(DataFolder folder, Optional<LocalPorts> givenPorts) {
    /** The values of {@code --data} and {@code --port-offset} are null if the user has not given them. */
    static Place of(Installation installation, Path usualFolder, @Nullable String data, @Nullable String offset) {
        if ("".equals(data)) {
            throw Caller.failure("--data needs a folder");
        }
        if ("".equals(offset)) {
            throw Caller.failure("--port-offset needs a number");
        }
        return new Place(
                new DataFolder(data == null ? usualFolder : Path.of(data)),
                Optional.ofNullable(offset)
                        .or(() -> installation.variable("OMNISQL_PORT_OFFSET"))
                        .map(text -> LocalPorts.parse(text, "--port-offset or OMNISQL_PORT_OFFSET")));
    }

    LocalPorts ports() {
        return givenPorts.orElseGet(() -> LocalPorts.storedIn(folder.path()));
    }

    LocalCluster cluster(Caller caller) {
        return new LocalCluster(caller, folder, ports(), Map.of());
    }

    ShardedDatabase database(Caller caller) {
        return new ShardedDatabase(caller, folder, ports());
    }
}
