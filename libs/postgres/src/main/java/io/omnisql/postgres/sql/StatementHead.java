package io.omnisql.postgres.sql;

/**
 * Finds out whether a text begins with DDL for a database or a tablespace. It takes the text byte by byte in constant memory, so no amount
 * of comments hides the keywords. They are the same in every {@link Dialect}. Not thread-safe.
 */
public final class StatementHead {
    private static final int CHARS_MAX = "create tablespace".length();

    private final StringBuilder words = new StringBuilder();
    private State state = State.SPACE;
    private Command command = Command.UNDECIDED;
    private int commentDepth;

    /** The previous byte, unless it has completed a delimiter of a comment. */
    private byte previous;

    /** What the first statement does. */
    public enum Command {
        /** More bytes must follow. */
        UNDECIDED,
        CREATE_DATABASE,
        ALTER_DATABASE,
        CREATE_TABLESPACE,
        OTHER
    }

    private enum State {
        SPACE,
        /** After a character that may begin a comment. */
        DELIMITER,
        LINE_COMMENT,
        BLOCK_COMMENT,
        WORD
    }

    /** What the bytes so far show. */
    public Command command() {
        return command;
    }

    /** Takes the next byte; a zero ends the text. Requires that the command is undecided. */
    public void add(byte next) {
        state = switch (state) {
            case SPACE -> afterSpace(next);
            case DELIMITER -> afterDelimiter(next);
            case LINE_COMMENT -> Lexer.isBreak(next) ? State.SPACE : State.LINE_COMMENT;
            case BLOCK_COMMENT -> inComment(next);
            case WORD -> inWord(next);
        };
    }

    private State afterSpace(byte next) {
        if (Lexer.isSpace(next) || next == ';') {
            return State.SPACE;
        }
        if (next == '-' || next == '/') {
            previous = next;
            return State.DELIMITER;
        }
        return Lexer.isNameStart(next) ? inWord(next) : decide(Command.OTHER);
    }

    private State afterDelimiter(byte next) {
        if (previous == '/' && next == '*') {
            return inComment(next);
        }
        return previous == '-' && next == '-' ? State.LINE_COMMENT : decide(Command.OTHER);
    }

    private State inComment(byte next) {
        int change = previous == '/' && next == '*' ? 1 : previous == '*' && next == '/' ? -1 : 0;
        commentDepth += change;
        previous = change == 0 ? next : 0;
        return commentDepth == 0 ? State.SPACE : State.BLOCK_COMMENT;
    }

    private State inWord(byte next) {
        if (Lexer.isNameStart(next) || Lexer.isDigit(next) || next == '$') {
            words.append((char) (next >= 'A' && next <= 'Z' ? next | 0x20 : next));
            return words.length() > CHARS_MAX ? decide(Command.OTHER) : State.WORD;
        }
        return switch (words.toString()) {
            case "create", "alter" -> {
                words.append(' ');
                yield afterSpace(next);
            }
            case "create database" -> decide(Command.CREATE_DATABASE);
            case "alter database" -> decide(Command.ALTER_DATABASE);
            case "create tablespace" -> decide(Command.CREATE_TABLESPACE);
            default -> decide(Command.OTHER);
        };
    }

    private State decide(Command found) {
        command = found;
        return State.SPACE;
    }
}
