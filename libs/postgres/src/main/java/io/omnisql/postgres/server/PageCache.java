package io.omnisql.postgres.server;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.channels.FileChannel;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.BitSet;

/** Asks the kernel which blocks of a file are in its page cache. That reads nothing from the disk. */
public final class PageCache {
    /** PostgreSQL's block size. */
    public static final int BLOCK_BYTES = 8 << 10;

    /** The size of a segment of a relation. */
    private static final long FILE_BYTES_MAX = 1 << 30;

    private static final MethodHandle MINCORE = Posix.function("mincore", ADDRESS, JAVA_LONG, ADDRESS);
    private static final MethodHandle PAGE_SIZE = Posix.function("getpagesize");

    private PageCache() {}

    /** The numbers of the cached blocks. To a process that neither owns the file nor may write it, Linux shows all as cached. */
    public static BitSet blocksOf(Path file) throws IOException {
        try (var channel = FileChannel.open(file, LinkOption.NOFOLLOW_LINKS);
                Arena arena = Arena.ofConfined()) {
            long bytes = Math.min(channel.size(), FILE_BYTES_MAX);
            return bytes == 0
                    ? new BitSet()
                    : blocksOf(channel.map(FileChannel.MapMode.READ_ONLY, 0, bytes, arena), arena);
        }
    }

    private static BitSet blocksOf(MemorySegment mapped, Arena arena) throws IOException {
        int pageBytes;
        MemorySegment pages;
        int result;
        try {
            pageBytes = (int) PAGE_SIZE.invokeExact();
            pages = arena.allocate(Math.ceilDiv(mapped.byteSize(), pageBytes));
            result = (int) MINCORE.invokeExact(mapped, mapped.byteSize(), pages);
        } catch (Throwable e) { // The functions report errors by their results.
            throw new IllegalStateException("mincore cannot be called", e);
        }
        if (result != 0) {
            throw new IOException("The kernel does not tell which pages it has cached");
        }
        var blocks = new BitSet();
        for (int block = 0; block < mapped.byteSize() / BLOCK_BYTES; block++) {
            blocks.set(block, (pages.get(JAVA_BYTE, (long) block * BLOCK_BYTES / pageBytes) & 1) != 0);
        }
        return blocks;
    }
}
