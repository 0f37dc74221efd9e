package io.omnisql.postgres.server;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/** Walks a folder in which PostgreSQL may be running. {@link Files#walk} fails there as soon as a file is deleted. */
public final class LiveFolder {
    /** Receives each file and folder. */
    @FunctionalInterface
    public interface Visitor {
        /** Returns false to leave out the contents of a folder. May throw {@link NoSuchFileException} if the path is gone by now. */
        boolean visit(Path path, BasicFileAttributes attributes) throws IOException;
    }

    private LiveFolder() {}

    /** Visits the path and all below it, except what is deleted meanwhile. Follows no symbolic link. */
    public static void walk(Path path, Visitor visitor) throws IOException {
        try {
            var attributes = Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            if (visitor.visit(path, attributes) && attributes.isDirectory()) {
                walkEntries(path, visitor);
            }
        } catch (NoSuchFileException deleted) {
            // There is nothing left to visit.
        }
    }

    private static void walkEntries(Path folder, Visitor visitor) throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
            for (Path entry : entries) {
                walk(entry, visitor);
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
    }
}
