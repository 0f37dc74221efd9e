package io.omnisql.node.upgrade;

import io.omnisql.base.file.DurableFile;
import io.omnisql.node.cluster.membership.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** The file {@code upgrade.json} of a data folder. A change is durable before anybody can see it. One thread writes; any thread reads. */
public final class UpgradeFile {
    private static final Logger LOG = Logger.getLogger(UpgradeFile.class);
    private static final String NAME = "upgrade.json";

    private final Path folder;
    private volatile @Nullable Contents contents;

    /**
     * @param installation what the node runs. The command line reads it too
     * @param state null at a read replica
     */
    private record Contents(
            Installation installation, @Nullable MemberState state) {}

    /** Reads the file, if it exists. */
    public UpgradeFile(Path dataFolder) throws IOException {
        this.folder = dataFolder;
        reload();
    }

    /** Reads the file again. The retirement of a data folder takes it away. */
    public void reload() throws IOException {
        Path file = folder.resolve(NAME);
        try {
            this.contents = Files.exists(file) ? Json.read(Files.readAllBytes(file), Contents.class) : null;
        } catch (IOException e) {
            throw new IOException(file + " cannot be read: " + e.getMessage(), e);
        }
    }

    /** What the node runs since its last upgrade or rollback; empty if it has had none. */
    public Optional<Installation> installation() {
        return Optional.ofNullable(contents).map(Contents::installation);
    }

    /** Whether an upgrade keeps the node stopped. Nothing else may use its log or its data then. */
    public boolean stopsNode() {
        return state().filter(state -> !state.mayRun()).isPresent();
    }

    Optional<MemberState> state() {
        return Optional.ofNullable(contents).map(Contents::state);
    }

    /** Completes a pending exchange of the log and the data. At a start it must come first, because the log may be missing until then. */
    public void completeExchange() throws IOException {
        MemberState state = state().orElse(null);
        MemberState next = state == null ? null : Participant.exchange(state, new UpgradeFolder(folder));
        if (next != null && !next.equals(state)) {
            write(next);
        }
    }

    void write(MemberState state) throws IOException {
        write(new Contents(state.installation(), state));
        LOG.infof(
                "Major upgrade step: attempt=%d step=%s vote=%s",
                state.attempt().number(),
                state.stage().name().toLowerCase(Locale.ROOT),
                state.vote().name().toLowerCase(Locale.ROOT));
    }

    /** For a node that takes part in no attempt. */
    void write(Installation installation) throws IOException {
        write(new Contents(installation, null));
    }

    private void write(Contents next) throws IOException {
        DurableFile.write(folder.resolve(NAME), Json.write(next));
        contents = next;
    }
}
