package io.omnisql.postgres.server;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * The folder from which a recovering PostgreSQL takes its WAL segments. PostgreSQL may run in another container, without access to the
 * archive. So its {@code restore_command} waits for a segment that the node has announced, and finds no other. Threads may deliver
 * different segments at the same time.
 *
 * <p>A segment's name here lacks the timeline. PostgreSQL asks for the highest timeline first, whose file has all WAL of the segment.
 */
public final class WalSpool {
    private static final String NAME = "recovery";
    private static final String ANNOUNCED = ".announced";

    /** PostgreSQL runs it in its data folder, which is beside the spool. */
    static final String RESTORE_COMMAND = "f=%f; f=../" + NAME + "/${f#????????}; while [ -e $f" + ANNOUNCED
            + " ]; do sleep 0.01; done; [ -e $f ] && mv $f %p";

    private final DataFolder files;
    private final Path folder;

    /** The node writes here and then renames, because PostgreSQL's user owns the spool and could redirect a write. */
    private final Path drafts;

    /** Writes a segment. */
    @FunctionalInterface
    public interface Contents {
        /** Must not close the stream. */
        void writeTo(OutputStream out) throws IOException;
    }

    /** Creates an empty spool. */
    WalSpool(DataFolder files) throws IOException {
        this.files = files;
        this.folder = files.folder().resolve(NAME);
        this.drafts = files.folder().resolve(NAME + ".incoming");
        delete();
        Folders.createPrivate(drafts);
        Folders.createPrivate(folder);
        files.give(folder);
    }

    /** Makes PostgreSQL wait for this segment until it is delivered or withdrawn. */
    public void announce(String segment) throws IOException {
        put(segment + ANNOUNCED, out -> {});
    }

    /** Hands a segment to PostgreSQL. It never sees a part of one. */
    public void deliver(String segment, Contents contents) throws IOException {
        put(segment, contents);
        withdraw(segment);
    }

    /** Ends the wait for this segment. Unless it was delivered, the WAL ends before it. */
    public void withdraw(String segment) throws IOException {
        Files.deleteIfExists(folder.resolve(segment + ANNOUNCED));
    }

    /** Whether PostgreSQL has yet to take this segment. */
    public boolean holds(String segment) {
        // In this order: a delivery creates the segment before it removes the announcement.
        return Files.exists(folder.resolve(segment + ANNOUNCED), LinkOption.NOFOLLOW_LINKS)
                || Files.exists(folder.resolve(segment), LinkOption.NOFOLLOW_LINKS);
    }

    private void put(String name, Contents contents) throws IOException {
        Path draft = drafts.resolve(name);
        try (OutputStream out = Files.newOutputStream(draft)) {
            contents.writeTo(out);
        }
        files.give(draft);
        Files.move(draft, folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }

    void delete() throws IOException {
        Folders.delete(folder);
        Folders.delete(drafts);
    }
}
