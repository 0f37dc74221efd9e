package io.omnisql.cli.command;

import picocli.CommandLine;
import picocli.CommandLine.TypeConversionException;

/** Parses a number above zero. */
final class Positive implements CommandLine.ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
        if (!text.matches("[1-9]\\d{0,8}")) {
            throw new TypeConversionException("'" + text + "' is not a number from 1 to 999999999");
        }
        return Integer.valueOf(text);
    }
}
