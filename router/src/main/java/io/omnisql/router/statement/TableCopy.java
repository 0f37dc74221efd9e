package io.omnisql.router.statement;

import java.util.Optional;

/** A {@code COPY table TO}. PostgreSQL refuses that for a partitioned table, so a sharded one needs a query. */
public record TableCopy(Tokens table, Tokens columns, Tokens destination) {
    /** Empty for any other statement. */
    public static Optional<TableCopy> of(Tokens statement) {
        int nameEnd = statement.afterName(1);
        int to = statement.has(nameEnd, "(") ? statement.after(nameEnd) : nameEnd;
        Tokens columns = statement.slice(nameEnd + 1, to - 1);
        return statement.has(0, "copy")
                        && statement.has(to, "to")
                        && columns.split(",").stream().allMatch(column -> column.size() == 1)
                ? Optional.of(new TableCopy(statement.slice(1, nameEnd), columns, statement.from(to)))
                : Optional.empty();
    }

    /** This COPY with a query in place of its table. The query has these columns unless the statement lists any. */
    public String asQuery(String defaultColumns) {
        return "COPY (SELECT %s FROM %s) %s"
                .formatted(columns.isEmpty() ? defaultColumns : columns, table, destination);
    }
}
