package io.omnisql.node.replication.prewarm;

import io.omnisql.postgres.jdbc.Queries;
import io.omnisql.postgres.server.LiveFolder;
import io.omnisql.postgres.server.PageCache;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.regex.Pattern;

/** The files of tables and indexes in PostgreSQL's data, and this node's cache of them. */
record RelationFiles(Path data) implements Sweep.Cache {
    /** A smaller file is soon read, and there are thousands of them. */
    private static final long BYTES_MIN = 1 << 20;

    private static final Pattern NAME = Pattern.compile("base/\\d+/\\d+(_fsm|_vm)?(\\.\\d+)?");

    @SuppressWarnings("InlineFormatString")
    private static final String READ = """
            SELECT sum(length(pg_read_binary_file(file, first * %1$d, blocks * %1$d, true)))
              FROM unnest(?::text[], ?::int8[], ?::int8[]) AS r (file, first, blocks)""";

    List<Sweep.File> list() throws IOException {
        List<Sweep.File> found = new ArrayList<>();
        LiveFolder.walk(data.resolve("base"), (file, attributes) -> {
            String name = data.relativize(file).toString();
            if (attributes.isRegularFile()
                    && attributes.size() >= BYTES_MIN
                    && NAME.matcher(name).matches()) {
                found.add(new Sweep.File(name, (int) (attributes.size() / PageCache.BLOCK_BYTES)));
            }
            return true;
        });
        return found;
    }

    @Override
    public BitSet blocksOf(String file) throws IOException {
        if (!NAME.matcher(file).matches()) {
            throw new IOException("This is no file of a relation");
        }
        try {
            return PageCache.blocksOf(data.resolve(file));
        } catch (NoSuchFileException dropped) {
            return new BitSet();
        }
    }

    /** PostgreSQL reads the blocks, because the cache counts towards the memory limit of the reader's container. */
    static void load(Queries superuser, List<Sweep.Read> reads) throws IOException {
        superuser.execute(
                READ.formatted(PageCache.BLOCK_BYTES),
                reads.stream().map(Sweep.Read::file).toArray(String[]::new),
                reads.stream().mapToLong(Sweep.Read::firstBlock).toArray(),
                reads.stream().mapToLong(Sweep.Read::blocks).toArray());
    }
}
