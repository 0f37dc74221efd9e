package io.omnisql.node.pgwire;

import io.omnisql.node.pgprotocol.FrontendMessage.Bind;
import io.omnisql.node.pgprotocol.FrontendMessage.Parse;
import io.omnisql.node.sql.Literals;
import io.omnisql.node.sql.ReplicatedStatement.Parameter;
import io.omnisql.node.sql.StatementEffect;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A prepared statement of a client's session, with the data that other nodes need to execute it. */
final class Prepared {
    /** Each PostgreSQL assigns the OIDs from here on itself: they are not valid on other nodes. */
    private static final int FIRST_USER_OID = 16_384;

    private static final int BINARY = 1;
    private static final int FIXED_BYTES = 1 << 10;
    private static final int TYPE_BYTES = 24;

    private final Script script;
    private final List<Integer> declaredTypes;
    private final int parameterCount;
    private final boolean needsTransactions;
    private @Nullable List<Integer> resolvedTypes;
    private boolean isParsed;
    private boolean givesNoRows;
    private boolean isHere = true;
    private @Nullable String preparedText;
    private long unnamedReplacements = -1;

    Prepared(Script script, Parse parse) {
        this.script = script;
        this.declaredTypes = parse.parameterTypes();
        this.needsTransactions = script.needsTransactions();
        Classified only = script.only();
        this.parameterCount = only == null ? 0 : only.statement().parameterCount();
    }

    Script script() {
        return script;
    }

    /** Whether it needs a session whose transactions commit through the log. */
    boolean needsTransactions() {
        return needsTransactions;
    }

    /** Approximate memory in bytes. */
    long bytes() {
        return FIXED_BYTES + script.bytes() + (long) TYPE_BYTES * declaredTypes.size();
    }

    /** Records whether PostgreSQL has the statement under its name. */
    void isParsed(boolean parsed) {
        isParsed = parsed;
    }

    /** PostgreSQL has reported that the statement returns no rows. */
    void givesNoRows() {
        givesNoRows = true;
    }

    /** Whether it is certain that it returns no rows. */
    boolean isKnownToGiveNoRows() {
        return givesNoRows;
    }

    /**
     * Whether a Bind need not go to PostgreSQL: PostgreSQL has accepted the statement, it will be executed only through the log, and the
     * Bind itself is valid.
     */
    boolean bindsWithoutPostgres(Bind bind) {
        Classified only = script.only();
        int formats = bind.parameterFormats().size();
        int parameters = bind.parameters().size();
        return isParsed
                && only != null
                && only.isLogged()
                && parameters == parameterCount
                && (formats <= 1 || formats == parameters)
                && bind.parameterFormats().stream().allMatch(Prepared::isFormat)
                && bind.resultFormats().stream().allMatch(Prepared::isFormat)
                && bind.resultFormats().size() <= 1;
    }

    private static boolean isFormat(int code) {
        return code == 0 || code == BINARY;
    }

    /** The statement; null when the text has several, which PostgreSQL refuses. */
    @Nullable
    Classified statement() {
        return script.only();
    }

    /** Its effect in a session whose transactions commit through the log; null if the text has several statements. */
    @Nullable
    StatementEffect effect() {
        Classified only = script.only();
        return only == null ? null : only.effect();
    }

    /** Sets the text that PostgreSQL has prepared, if it is not the client's own. */
    void text(String text) {
        preparedText = text;
    }

    /** Records whether this node's PostgreSQL has got the statement. */
    void isHere(boolean given) {
        isHere = given;
    }

    boolean isHere() {
        return isHere;
    }

    /** The message that prepares the statement in the client's session on the leader. */
    Parse parse(String name) {
        return new Parse(name, portableText(), declaredTypes);
    }

    /** The message that prepares the statement in this node's PostgreSQL, after the client's own Parse has gone elsewhere or was lost. */
    Parse parseHere(String name) {
        Classified only = script.only();
        if (preparedText == null && only != null) {
            boolean isControl = only.isTransactionControl() || only.gid() != null;
            preparedText = isControl ? only.effect().sql() : portableText();
        }
        return new Parse(name, TransactionEnds.textFor(name, this, text()), declaredTypes);
    }

    /** The rules for strings may have changed since the client's Parse. */
    private String portableText() {
        Classified only = script.only();
        return only != null && only.dependsOnStringRules()
                ? Literals.withExplicitEscapes(only.statement().tokens())
                : script.sql();
    }

    /** This node's PostgreSQL gets the statement now. */
    void sentTo(BackendLink link) {
        unnamedReplacements = link.unnamedReplacements();
    }

    /** Whether the node has since dropped or replaced the unnamed statement there. */
    boolean isLostAt(BackendLink link) {
        return unnamedReplacements != link.unnamedReplacements();
    }

    /** Whether it may be anything but a query, INSERT, UPDATE, DELETE or MERGE. */
    boolean isUtility() {
        Classified only = script.only();
        return only == null
                || only.effect().kind() == StatementEffect.Kind.DDL
                || !only.statement()
                        .tokens()
                        .isAny(0, "select", "values", "table", "with", "insert", "update", "delete", "merge");
    }

    /** Whether a {@link LeaderSession} has prepared it in a form that would let another transaction write without the log. */
    boolean needsLeaderSession() {
        Classified only = script.only();
        return preparedText != null
                && only != null
                && (only.refusal() != null
                        || (only.isTransactionControl()
                                && !only.effect().endsTransaction()
                                && !only.localSql().equals(preparedText)));
    }

    /** The text that PostgreSQL executes. */
    String text() {
        return preparedText == null ? script.sql() : preparedText;
    }

    /** Sets the parameter types that PostgreSQL has determined. */
    void resolved(List<Integer> types) {
        resolvedTypes = types;
    }

    /** Whether PostgreSQL must determine the parameter types before the parameters can be sent to other nodes. */
    boolean lacksTypes() {
        boolean allPortable =
                !declaredTypes.isEmpty() && declaredTypes.stream().allMatch(type -> type > 0 && type < FIRST_USER_OID);
        return !allPortable && script.sql().indexOf('$') >= 0;
    }

    /** The parameters in the form for other nodes. Each node infers user-defined types itself. */
    List<Parameter> parameters(Bind bind) {
        List<Parameter> parameters = new ArrayList<>(bind.parameters().size());
        for (int i = 0; i < bind.parameters().size(); i++) {
            int type = type(i);
            boolean isPortable = type > 0 && type < FIRST_USER_OID;
            parameters.add(new Parameter(
                    isPortable ? type : 0, format(bind, i), bind.parameters().get(i)));
        }
        return parameters;
    }

    private int type(int i) {
        List<Integer> known = resolvedTypes == null ? declaredTypes : resolvedTypes;
        return i < known.size() ? known.get(i) : 0;
    }

    private static int format(Bind bind, int i) {
        List<Integer> formats = bind.parameterFormats();
        return switch (formats.size()) {
            case 0 -> 0;
            case 1 -> formats.getFirst();
            default -> i < formats.size() ? formats.get(i) : 0;
        };
    }
}
