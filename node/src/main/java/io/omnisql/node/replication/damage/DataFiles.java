package io.omnisql.node.replication.damage;

import io.omnisql.node.replication.wal.Lsn;
import io.omnisql.postgres.server.DataFolder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/** Reads PostgreSQL's files while it runs, so any of them may change or vanish at any time. Thread-safe. */
record DataFiles(DataFolder folder) {
    static final String COMMIT_LOG = "pg_xact";

    /** The file that says where the basic catalogs are. */
    private static final String MAPPING = "pg_filenode.map";

    /** The files of a database that are no relations. */
    static final List<String> OF_EACH_DATABASE = List.of("PG_VERSION", MAPPING);

    private static final int MAPPING_BYTES_MAX = 4096;

    private static final String UNLOGGED = "_init";
    private static final int SAMPLES_MAX = 16;
    private static final int BLOCKS_PER_PIECE = 128;
    private static final int BLOCKS_PER_READ = 8;

    /** What is unusual about some blocks: the first invalid page, the runs of zeros, and the part beyond the end of the file. */
    record Scan(Optional<Finding> invalid, List<Blocks> zeros, Optional<Blocks> absent) {
        boolean isRegular() {
            return invalid.isEmpty() && zeros.isEmpty();
        }
    }

    /** The names of the files that all nodes should have. Unlogged and temporary tables are left out. */
    List<String> names() throws IOException {
        List<String> names = new ArrayList<>(list(COMMIT_LOG));
        List<String> folders = new ArrayList<>(List.of("global"));
        list("base").stream().filter(name -> name.matches("base/\\d+")).forEach(folders::add);
        for (String parent : folders) {
            Set<String> all = list(parent);
            for (String file : all) {
                boolean isReplicated = Blocks.hasPages(file)
                        ? file.endsWith(UNLOGGED) || !all.contains(Blocks.relationOf(file) + UNLOGGED)
                        : OF_EACH_DATABASE.contains(file.substring(parent.length() + 1));
                if (isReplicated) {
                    names.add(file);
                }
            }
        }
        return names;
    }

    private Set<String> list(String parent) throws IOException {
        Set<String> names = new HashSet<>();
        try (DirectoryStream<Path> entries =
                Files.newDirectoryStream(folder.data().resolve(parent))) {
            entries.forEach(entry -> names.add(parent + "/" + entry.getFileName()));
            return names;
        } catch (NoSuchFileException dropped) {
            return Set.of();
        } catch (DirectoryIteratorException e) {
            throw new IOException("A folder cannot be read: " + parent, e);
        }
    }

    /** The blocks of each relation file, the most recently written file first. */
    List<Blocks> newestFirst() throws IOException {
        Map<Blocks, Long> written = new HashMap<>();
        for (String file : names()) {
            if (Blocks.hasPages(file)) {
                attributes(file)
                        .ifPresent(found -> written.put(
                                Blocks.between(file, 0, found.size()),
                                found.lastModifiedTime().toMillis()));
            }
        }
        return written.entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .toList()
                .reversed();
    }

    /** Splits the blocks into pieces of at most 1 MiB. */
    static Iterator<Blocks> pieces(List<Blocks> all) {
        return all.stream()
                .flatMap(blocks -> IntStream.iterate(
                                blocks.from(), from -> from < blocks.until(), from -> from + BLOCKS_PER_PIECE)
                        .mapToObj(from ->
                                new Blocks(blocks.file(), from, Math.min(blocks.until(), from + BLOCKS_PER_PIECE))))
                .iterator();
    }

    /** The size in bytes; -1 if the file does not exist. */
    long size(String file) throws IOException {
        return attributes(file).map(BasicFileAttributes::size).orElse(-1L);
    }

    private Optional<BasicFileAttributes> attributes(String file) throws IOException {
        try {
            return Optional.of(Files.readAttributes(
                            folder.data().resolve(file), BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS))
                    .filter(BasicFileAttributes::isRegularFile);
        } catch (NoSuchFileException missing) {
            return Optional.empty();
        }
    }

    /** Whether this is a mapping of catalogs to files that does not end with its CRC-32C. PostgreSQL replaces it atomically. */
    boolean isInvalidMapping(String file) throws IOException {
        if (!file.endsWith("/" + MAPPING) || size(file) < Integer.BYTES) {
            return false;
        }
        try (InputStream in = Files.newInputStream(folder.data().resolve(file), LinkOption.NOFOLLOW_LINKS)) {
            ByteBuffer bytes = ByteBuffer.wrap(in.readNBytes(MAPPING_BYTES_MAX)).order(ByteOrder.LITTLE_ENDIAN);
            int checked = bytes.limit() - Integer.BYTES;
            var checksum = new CRC32C();
            checksum.update(bytes.slice(0, checked));
            return (int) checksum.getValue() != bytes.getInt(checked);
        }
    }

    /** Reads the blocks. A page that PostgreSQL writes at the same moment can appear invalid. */
    Scan scan(Blocks blocks, boolean hasChecksums) throws IOException {
        try (FileChannel file = open(blocks)) {
            return scan(file, blocks, hasChecksums && !Blocks.isMap(blocks.file()));
        } catch (NoSuchFileException missing) {
            return new Scan(Optional.empty(), List.of(), Optional.of(blocks));
        }
    }

    private static Scan scan(FileChannel file, Blocks blocks, boolean hasChecksums) throws IOException {
        var page = new Page(file, BLOCKS_PER_READ);
        List<Blocks> zeros = new ArrayList<>();
        String problem = null;
        int offset = blocks.offset();
        int block = blocks.from();
        try {
            for (; block < blocks.until() && page.read(block); block++) {
                if (page.isZero()) {
                    int from = !zeros.isEmpty() && zeros.getLast().until() == block
                            ? zeros.removeLast().from()
                            : block;
                    zeros.add(new Blocks(blocks.file(), from, block + 1));
                } else if (problem == null && hasChecksums && page.checksum(offset + block) != page.storedChecksum()) {
                    problem = "block " + block + " has the checksum " + page.checksum(offset + block) + " instead of "
                            + page.storedChecksum();
                }
            }
        } catch (ClosedChannelException interrupted) {
            throw interrupted;
        } catch (IOException e) {
            problem = "block " + block + " cannot be read: " + e.getMessage();
            block = blocks.until();
        }
        return new Scan(
                Optional.ofNullable(problem)
                        .map(detail -> new Finding(Finding.Kind.INVALID_PAGE, blocks.file(), detail)),
                zeros,
                block < blocks.until()
                        ? Optional.of(new Blocks(blocks.file(), block, blocks.until()))
                        : Optional.empty());
    }

    /** Whether this node has a valid page that a peer with this gap should have too. Reads only samples of a long gap. */
    boolean fills(Gap gap, boolean hasChecksums) throws IOException {
        Blocks blocks = gap.blocks();
        int step = Math.ceilDiv(blocks.until() - blocks.from(), SAMPLES_MAX);
        try (FileChannel file = open(blocks)) {
            var page = new Page(file, 1);
            for (int block = blocks.from(); block < blocks.until() && page.read(block); block += step) {
                // The WAL begins with its second segment. Lower positions mark pages that were written without WAL.
                if (page.position() >= Lsn.SEGMENT_BYTES
                        && page.position() <= gap.positionMax()
                        && (!hasChecksums || page.checksum(blocks.offset() + block) == page.storedChecksum())) {
                    return true;
                }
            }
            return false;
        } catch (NoSuchFileException missing) {
            return false;
        }
    }

    private FileChannel open(Blocks blocks) throws IOException {
        return FileChannel.open(
                folder.data().resolve(blocks.file()), StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);
    }
}
