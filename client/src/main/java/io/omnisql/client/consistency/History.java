package io.omnisql.client.consistency;

import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.ObjectMapper;

/** A recorded history: one JSON object per line, in the order of completion. Thread-safe. */
public final class History implements AutoCloseable {
    /** File name in the result folder. */
    public static final String FILE_NAME = "history.jsonl";

    private static final ObjectMapper JSON = new ObjectMapper();

    private final List<Operation> operations = new ArrayList<>();
    private final BufferedWriter writer;

    private History(BufferedWriter writer) {
        this.writer = writer;
    }

    /** Creates the file and its folder. Replaces an existing file. */
    public static History create(Path file) throws IOException {
        Files.createDirectories(file.toAbsolutePath().getParent());
        return new History(Files.newBufferedWriter(file));
    }

    /** Reads the operations of a file. */
    public static List<Operation> read(Path file) throws IOException {
        List<Operation> operations = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            operations.add(JSON.readValue(line, Operation.class));
        }
        return operations;
    }

    /** Adds an operation that has ended. */
    public void add(Operation operation) throws IOException {
        String line = JSON.writeValueAsString(operation);
        synchronized (this) {
            operations.add(operation);
            writer.write(line);
            writer.newLine();
        }
    }

    /** The number of operations so far. */
    public synchronized int size() {
        return operations.size();
    }

    /** All operations so far. */
    public synchronized List<Operation> operations() {
        return List.copyOf(operations);
    }

    @Override
    public synchronized void close() throws IOException {
        writer.close();
    }
}
