package io.omnisql.router.execution;

import io.omnisql.postgres.sql.Dialect;
import io.omnisql.postgres.sql.Lexer;
import io.omnisql.postgres.sql.Lexer.Token;
import io.omnisql.router.state.Prepared;
import io.omnisql.router.state.Request;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Set;

/** Replaces a statement's calls of built-in functions by those of the same name in the schema omnisql. */
final class OwnFunctions {
    private OwnFunctions() {}

    static Request inPlaceOf(Set<String> functions, Request request) {
        var statement = Prepared.of(
                "",
                rewritten(request.statement().sql(), functions),
                request.statement().types());
        return new Request(
                statement, request.parameters(), request.portal(), request.describes(), request.rowsMax(), null);
    }

    private static byte[] rewritten(byte[] sql, Set<String> functions) {
        var result = new ByteArrayOutputStream();
        var lexer = new Lexer(sql, Dialect.STANDARD);
        String name = "";
        int nameStart = 0;
        int copied = 0;
        for (Token token = lexer.next(); token != Token.END; token = lexer.next()) {
            String text = token == Token.STRING ? "" : lexer.value();
            if (text.equals("(") && functions.contains(name.replaceFirst("^pg_catalog\\.", ""))) {
                result.write(sql, copied, nameStart - copied);
                result.writeBytes(
                        (" omnisql." + name.substring(name.indexOf('.') + 1)).getBytes(StandardCharsets.US_ASCII));
                copied = lexer.start();
            }
            boolean continues = text.equals(".") ? !name.contains(".") : name.endsWith(".");
            name = continues ? name + text : text;
            nameStart = continues ? nameStart : lexer.start();
        }
        result.write(sql, copied, sql.length - copied);
        return result.toByteArray();
    }
}
