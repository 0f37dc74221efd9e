package io.omnisql.cli.output;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Rows of text in aligned columns. */
public final class Table {
    private static final String GAP = "  ";
    private static final List<String> UNITS = List.of("KiB", "MiB", "GiB", "TiB");

    private final List<List<String>> rows = new ArrayList<>();

    /** A table with these column names. */
    public Table(String... header) {
        rows.add(List.of(header));
    }

    /** A size for people, such as {@code 1.5 MiB}. */
    public static String size(long bytes) {
        String text = bytes + " B";
        double value = bytes;
        for (int unit = 0; unit < UNITS.size() && value >= 1024; unit++) {
            value /= 1024;
            text = String.format(Locale.ROOT, "%.1f %s", value, UNITS.get(unit));
        }
        return text;
    }

    /** Adds a row with a cell for each column. Null is shown as a dash. */
    public void add(@Nullable Object... cells) {
        List<String> row = new ArrayList<>();
        for (Object cell : cells) {
            row.add(cell == null ? "-" : cell.toString().replace('\n', ' '));
        }
        rows.add(row);
    }

    @Override
    public String toString() {
        return rows.stream().map(this::line).collect(Collectors.joining("\n"));
    }

    private String line(List<String> row) {
        return IntStream.range(0, row.size())
                .mapToObj(column -> row.get(column)
                        + " ".repeat(width(column) - row.get(column).length()))
                .collect(Collectors.joining(GAP))
                .stripTrailing();
    }

    private int width(int column) {
        return rows.stream().mapToInt(row -> row.get(column).length()).max().orElse(0);
    }
}
