package io.omnisql.node.replication.prewarm;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;

/**
 * One pass over a follower's files. It finds the blocks that only the leader has cached, in rounds of bounded work. It visits each block
 * once, so a follower with too small a cache does not stay at one file. It has no clock, file or socket.
 */
final class Sweep {
    static final int FILES_PER_ROUND_MAX = 64;

    /** 2 GiB of files, because the kernel looks at each of their pages. */
    static final int COMPARED_BLOCKS_MAX = 1 << 18;

    static final int READS_MAX = 4_096;
    static final int READ_BLOCKS_MAX = 128;

    private final Deque<File> files;

    /** Within the first file. */
    private int nextBlock;

    /** A file of a relation, by its path within the data. */
    record File(String name, int blocks) {}

    /** Consecutive blocks of a file. */
    record Read(String file, int firstBlock, int blocks) {}

    /** The page cache of one node. */
    interface Cache {
        /** The cached blocks; none if the file is missing. */
        BitSet blocksOf(String file) throws IOException;
    }

    Sweep(List<File> files) {
        this.files = new ArrayDeque<>(files);
    }

    boolean hasEnded() {
        return files.isEmpty();
    }

    /** The reads of the next round, of at most {@code blocksMax} blocks. It does not ask the leader about a file that is cached whole. */
    List<Read> next(Cache own, Cache leader, int blocksMax) throws IOException {
        List<Read> reads = new ArrayList<>();
        int blocksLeft = blocksMax;
        int compared = 0;
        for (int count = 0; count < FILES_PER_ROUND_MAX && compared < COMPARED_BLOCKS_MAX && !hasEnded(); count++) {
            File file = files.getFirst();
            BitSet wanted = missing(file, own, leader);
            for (int first = wanted.nextSetBit(nextBlock); first >= 0; first = wanted.nextSetBit(nextBlock)) {
                if (blocksLeft == 0 || reads.size() == READS_MAX) {
                    return reads;
                }
                int blocks = Math.min(wanted.nextClearBit(first) - first, Math.min(READ_BLOCKS_MAX, blocksLeft));
                reads.add(new Read(file.name, first, blocks));
                blocksLeft -= blocks;
                nextBlock = first + blocks;
            }
            files.removeFirst();
            nextBlock = 0;
            compared += file.blocks;
        }
        return reads;
    }

    private static BitSet missing(File file, Cache own, Cache leader) throws IOException {
        var missing = new BitSet();
        missing.set(0, file.blocks);
        missing.andNot(own.blocksOf(file.name));
        if (!missing.isEmpty()) {
            missing.and(leader.blocksOf(file.name));
        }
        return missing;
    }
}
