package io.omnisql.node.upgrade;

import io.omnisql.base.file.DurableFile;
import io.omnisql.node.cluster.membership.Json;
import io.omnisql.node.replication.engine.InheritedData;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.server.ControlFile;
import io.omnisql.postgres.server.DataFolder;
import io.omnisql.postgres.server.Folders;
import io.omnisql.postgres.server.PgUpgrade;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Exchanges the log and the data of a stopped node. Each method can be repeated after a crash. */
record UpgradeFolder(Path folder) implements Effects.Folder {
    private static final String DATA = "postgresql/pgdata";

    /** Without this file the data count as missing. */
    private static final String COPY = "postgresql/copy.json";

    private static final String DAMAGE = "postgresql/damage.json";
    private static final List<String> EXCHANGED = List.of("log", "base.json", DATA, COPY, DAMAGE);

    /** The folder of the second PostgreSQL. */
    Path work() {
        return folder.resolve("postgresql").resolve(PgUpgrade.FOLDER);
    }

    private Path previous() {
        return folder.resolve("postgresql/previous");
    }

    private Path previous(String name) {
        return previous().resolve(Path.of(name).getFileName());
    }

    /** While this file exists, all files in the usual places are of the new version. */
    private Path exchanged() {
        return previous().resolve("exchanged");
    }

    /** While this file exists, the data in the usual place are of no use for the old log. */
    private Path released() {
        return previous().resolve("released");
    }

    /** The source's {@link DataDifference}. */
    Path difference() {
        return previous().resolve("difference.tar.gz");
    }

    /** Has the partner's complete new data, and stays when they are moved. */
    private Path fetched() {
        return previous().resolve("fetched");
    }

    private Path partial() {
        return previous().resolve("partial");
    }

    private Path warningsFile() {
        return previous().resolve("warnings.json");
    }

    /** Stores what the conversion has left to a person. */
    void keepWarnings(List<String> warnings) throws IOException {
        DurableFile.write(warningsFile(), Json.write(warnings));
    }

    @Override
    public List<String> warnings() throws IOException {
        return Files.exists(warningsFile())
                ? List.of(Json.read(Files.readAllBytes(warningsFile()), String[].class))
                : List.of();
    }

    @Override
    public ControlFile control() throws IOException {
        return DataFolder.at(folder.resolve("postgresql")).control();
    }

    @Override
    public Effects.Log openLog() throws IOException {
        return new StoppedLog(folder);
    }

    @Override
    public void markSharedData() throws IOException {
        DataDifference.mark(folder.resolve(DATA));
    }

    /** Writes {@link #difference} from the source's complete new data, if that is quicker than a snapshot. */
    void offerDifference() throws IOException {
        withdrawDifference();
        try {
            var changes = DataDifference.between(folder.resolve(DATA), DataFolder.at(work()));
            if (changes.savesTime()) {
                changes.write(partial());
                Files.move(partial(), difference(), StandardCopyOption.ATOMIC_MOVE);
            }
        } finally {
            Folders.delete(partial());
        }
    }

    @Override
    public void withdrawDifference() throws IOException {
        Files.deleteIfExists(difference());
    }

    /** Builds the partner's new data durably. Its old ones stay as they are. */
    void stageNewData(InputStream difference) throws IOException {
        if (Files.exists(folder.resolve(DAMAGE))) {
            throw new IOException("a check has doubts about its old data");
        }
        createPrevious();
        Folders.delete(fetched());
        Folders.delete(partial());
        try {
            Files.createDirectory(partial());
            var staged = DataFolder.at(partial());
            staged.stage(target -> DataDifference.apply(difference, folder.resolve(DATA), target));
            staged.replaceByStaged();
            move(partial(), fetched());
        } finally {
            Folders.delete(partial());
        }
    }

    @Override
    public void releaseData(boolean keepsCopy) throws IOException {
        if (Files.exists(released())) {
            return;
        }
        createPrevious();
        if (keepsCopy && !Files.exists(previous(DATA))) {
            Folders.delete(partial());
            copy(folder.resolve(DATA), partial());
            move(partial(), previous(DATA));
        }
        if (keepsCopy) {
            move(folder.resolve(COPY), previous(COPY));
        }
        DurableFile.delete(folder.resolve(COPY));
        DurableFile.write(released(), new byte[0]);
    }

    @Override
    public boolean lacksOldData() {
        return Files.exists(released()) && !Files.exists(previous(DATA));
    }

    /** Any follower but the partner is left without data, so it fetches a snapshot. */
    @Override
    public void switchToNew(MemberState state) throws IOException {
        boolean isPartner = !Objects.requireNonNull(state.oldLog()).hasData() && Files.exists(fetched());
        if (isPartner) {
            releaseData(false);
        }
        boolean hasNewData = Files.exists(released());
        if (!Files.exists(exchanged())) {
            createPrevious();
            if (hasNewData) {
                Folders.delete(folder.resolve(DATA));
            }
            for (String name : EXCHANGED) {
                move(folder.resolve(name), previous(name));
            }
            DurableFile.write(exchanged(), new byte[0]);
        }
        if (hasNewData) {
            move((isPartner ? fetched() : work()).resolve("pgdata"), folder.resolve(DATA));
        }
        Folders.delete(work());
        StoppedLog.create(folder, state.attempt().configuration(), state.index());
        InheritedData.beginAt(folder, state.index());
        if (isPartner) {
            InheritedData.recordCopy(folder);
        } else {
            InheritedData.record(folder, new NodeId(state.attempt().source()), hasNewData);
        }
    }

    @Override
    public void switchToOld() throws IOException {
        if (Files.exists(exchanged())) {
            for (String name : EXCHANGED) {
                Folders.delete(folder.resolve(name));
            }
            DurableFile.force(folder);
        } else if (Files.exists(released())) {
            Folders.delete(folder.resolve(DATA));
        }
        DurableFile.force(folder.resolve("postgresql"));
        DurableFile.delete(released());
        DurableFile.delete(exchanged());
        for (String name : EXCHANGED) {
            if (!Files.exists(folder.resolve(name))) {
                move(previous(name), folder.resolve(name));
            }
        }
        Folders.delete(work());
        deletePrevious();
    }

    @Override
    public void deletePrevious() throws IOException {
        if (Files.exists(previous())) {
            Folders.delete(previous());
            DurableFile.force(folder.resolve("postgresql"));
        }
    }

    private void createPrevious() throws IOException {
        Files.createDirectories(previous());
        DurableFile.force(folder.resolve("postgresql"));
    }

    private static void move(Path from, Path to) throws IOException {
        if (Files.exists(from, LinkOption.NOFOLLOW_LINKS)) {
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
            DurableFile.force(to.resolveSibling(""));
            DurableFile.force(from.resolveSibling(""));
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        List<Path> names;
        try (Stream<Path> paths = Files.walk(from)) {
            names = paths.map(from::relativize).toList();
        }
        for (Path name : names) {
            if (Files.isSymbolicLink(from.resolve(name))) {
                throw new IOException("the data cannot be copied, because " + name + " is a symbolic link");
            }
            Files.copy(from.resolve(name), to.resolve(name), LinkOption.NOFOLLOW_LINKS);
        }
        for (Path name : names) {
            DurableFile.force(to.resolve(name));
        }
    }
}
