package io.omnisql.router.statement;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.sql.Dialect;
import io.omnisql.postgres.sql.Lexer;
import io.omnisql.postgres.sql.Lexer.Token;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** All tokens of a statement in UTF-8, or a part of them. A position outside has an empty token. Immutable. */
public final class Tokens {
    private final byte[] sql;
    private final int[] starts;
    private final int[] ends;
    private final int first;
    private final int size;

    private Tokens(byte[] sql, int[] starts, int[] ends, int first, int size) {
        this.sql = sql;
        this.starts = starts;
        this.ends = ends;
        this.first = first;
        this.size = size;
    }

    /** Reads one statement, without its semicolons. A token takes eight bytes. */
    public static Tokens of(byte[] sql) {
        var lexer = new Lexer(sql, Dialect.STANDARD);
        IntStream.Builder starts = IntStream.builder();
        IntStream.Builder ends = IntStream.builder();
        while (lexer.next() != Token.END) {
            if (sql[lexer.start()] != ';') {
                starts.add(lexer.start());
                ends.add(lexer.end());
            }
        }
        int[] all = starts.build().toArray();
        return new Tokens(sql, all, ends.build().toArray(), 0, all.length);
    }

    /** Reads one statement from a decoded text. */
    public static Tokens of(String sql) {
        return of(sql.getBytes(StandardCharsets.UTF_8));
    }

    /** The number of tokens. */
    public int size() {
        return size;
    }

    /** Whether it has no token. */
    public boolean isEmpty() {
        return size == 0;
    }

    /** The tokens from one position to before another, as far as they exist. */
    public Tokens slice(int from, int to) {
        int start = Math.clamp(from, 0, size);
        return new Tokens(sql, starts, ends, first + start, Math.clamp(to, start, size) - start);
    }

    /** The tokens from this position on. */
    public Tokens from(int position) {
        return slice(position, size);
    }

    /** Whether these keywords, in lower case, or symbols follow each other from this position on. */
    public boolean has(int position, String... sequence) {
        for (int i = 0; i < sequence.length; i++) {
            int at = position + i;
            if (at < 0
                    || at >= size
                    || ends[first + at] - starts[first + at] != sequence[i].length()
                    || !text(at).equalsIgnoreCase(sequence[i])) {
                return false;
            }
        }
        return true;
    }

    /** Whether the token is one of these keywords or symbols. */
    public boolean hasAny(int position, String... choices) {
        return Arrays.stream(choices).anyMatch(choice -> has(position, choice));
    }

    /** How often the sequence occurs, at any depth. */
    public long count(String... sequence) {
        return IntStream.range(0, size).filter(at -> has(at, sequence)).count();
    }

    /** What the token is. */
    public Token kind(int position) {
        return lexerAt(position).next();
    }

    /** The name that the token stands for; empty if it is neither a word nor a quoted name. */
    public String name(int position) {
        Lexer lexer = lexerAt(position);
        Token kind = lexer.next();
        return kind == Token.WORD || kind == Token.QUOTED_NAME
                ? Messages.utf8(lexer.value()).replace("\"\"", "\"")
                : "";
    }

    private Lexer lexerAt(int position) {
        return new Lexer(text(position).getBytes(StandardCharsets.UTF_8), Dialect.STANDARD);
    }

    /** The position after the name, with its qualifiers, that begins here. */
    public int afterName(int position) {
        int end = position + 1;
        while (has(end, ".")) {
            end += 2;
        }
        return end;
    }

    /** The position after this token, or after its counterpart if it opens parentheses or brackets. */
    public int after(int position) {
        int at = position;
        for (int depth = 0; at < size && (at == position || depth > 0); at++) {
            byte symbol = sql[starts[first + at]];
            depth += symbol == '(' || symbol == '[' ? 1 : 0;
            depth -= symbol == ')' || symbol == ']' ? 1 : 0;
        }
        return at;
    }

    /** The tokens within the parentheses that open here. */
    public Tokens inside(int position) {
        return slice(position + 1, after(position) - 1);
    }

    /** The first position of the sequence outside of parentheses; {@link #size} if there is none. A label does not count. */
    public int find(String... sequence) {
        int at = 0;
        while (at < size && !(has(at, sequence) && !hasAny(at - 1, ".", "as"))) {
            at = after(at);
        }
        return at;
    }

    /** The parts between the separators that are outside of parentheses. */
    public List<Tokens> split(String separator) {
        List<Tokens> parts = new ArrayList<>();
        for (Tokens rest = this; !rest.isEmpty(); rest = rest.from(parts.getLast().size + 1)) {
            parts.add(rest.slice(0, rest.find(separator)));
        }
        return parts;
    }

    /** Without the parentheses that enclose all of it. */
    public Tokens unwrapped() {
        Tokens inner = this;
        while (inner.has(0, "(") && inner.after(0) == inner.size) {
            inner = inner.inside(0);
        }
        return inner;
    }

    /** Whether the two differ only in white space and comments. */
    public boolean isSameAs(Tokens other) {
        return size == other.size && IntStream.range(0, size).allMatch(at -> text(at).equals(other.text(at)));
    }

    /** The offset in the statement at which a token begins. */
    int start(int position) {
        return starts[first + position];
    }

    /** The offset in the statement after a token. */
    int end(int position) {
        return ends[first + position];
    }

    /** One token as it is written. */
    public String text(int position) {
        return slice(position, position + 1).toString();
    }

    /** The text from the first token to the last. */
    @Override
    public String toString() {
        return size == 0
                ? ""
                : new String(sql, starts[first], ends[first + size - 1] - starts[first], StandardCharsets.UTF_8);
    }

    /** Begins a copy of the text in which some tokens are replaced. */
    public Edit edit() {
        return new Edit();
    }

    /** Replacements, from left to right. */
    public final class Edit {
        private final StringBuilder text = new StringBuilder();
        private int copied;

        private Edit() {}

        /** Replaces the tokens from one position to before another. */
        @CanIgnoreReturnValue
        public Edit replace(int from, int to, String replacement) {
            text.append(slice(copied, from)).append(' ').append(replacement).append(' ');
            copied = to;
            return this;
        }

        /** Whether anything was replaced. */
        public boolean hasChanges() {
            return !text.isEmpty();
        }

        /** The whole text with the replacements. */
        @Override
        public String toString() {
            return text + from(copied).toString();
        }
    }
}
