package io.omnisql.router.transaction;

import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.router.code.SettingChanges;
import io.omnisql.router.state.SessionParameters;
import io.omnisql.router.state.Target;
import io.omnisql.router.wire.Channel;
import io.omnisql.router.wire.Errors;
import io.omnisql.router.wire.Rejected;
import io.omnisql.router.wire.Sql;
import io.omnisql.router.wire.Work;
import java.io.IOException;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Follows the settings that one client's functions, triggers and DO blocks change. It reads them before and after a statement, and repeats
 * the changes in the control session, from where they reach all groups like a SET. Changes that cannot be copied confine the client to
 * their group for as long as they last.
 */
public final class CodeSettings {
    private static final int NAMES_MAX = 2_000;

    private final Set<String> named = new HashSet<>();
    private final Target control;
    private final SessionParameters settings;
    private final Channel client;
    private final Supplier<Subtransaction> subtransaction;
    private final LastingValues lasting = new LastingValues();

    /** The settings of the open block whose present value may end with it. */
    private final Set<String> setLocally = new HashSet<>();

    /** The session in which only the commit shows what code has set. */
    private @Nullable Target inDoubt;

    private OptionalInt groupOfBlock = OptionalInt.empty();
    private OptionalInt groupOfSession = OptionalInt.empty();
    private boolean hasCopiedInBlock;
    private boolean hasComputedLocal;

    CodeSettings(Target control, SessionParameters settings, Channel client, Supplier<Subtransaction> subtransaction) {
        this.control = control;
        this.settings = settings;
        this.client = client;
        this.subtransaction = subtransaction;
    }

    /** The only group that has all settings of the client, if some could not be copied. */
    OptionalInt confinement() {
        return groupOfBlock.isPresent() ? groupOfBlock : groupOfSession;
    }

    /** Whether code has changed settings that some parts of the open block may not have yet. */
    boolean hasCopiedInBlock() {
        return hasCopiedInBlock;
    }

    /** Runs a statement with these changes in a session that has the client's settings. */
    public void follow(Target target, SettingChanges changes, Work statement) throws IOException {
        if (isInBlock() ? changes.isEmpty() : changes.lasting().isEmpty()) {
            statement.run();
            return;
        }
        count(changes);
        if (hasComputedLocal) {
            setLocally.addAll(changes.lasting());
        }
        // After a rollback the control session's value would replace one that only the group has.
        boolean isCopied = changes.canBeCopied()
                && !(isInBlock() && target.isInGroup() && groupOfSession.equals(OptionalInt.of(target.group())));
        boolean mayHideChange = isInBlock()
                && target.isInGroup()
                && !changes.lasting().isEmpty()
                && !(isCopied && Collections.disjoint(changes.lasting(), setLocally));
        Map<String, String> markers = mayHideChange ? lasting.mark(target, setLocally) : Map.of();
        Map<String, String> before =
                SessionParameters.valuesIn(target.backend(), isCopied ? changes.names() : Set.of());
        long start = client.position();
        try {
            statement.run();
        } catch (Rejected e) {
            if (!isInBlock() && isCopied) { // A procedure may have committed before its error.
                afterStatement(start, () -> copy(target, changes, before, markers));
            }
            throw e;
        }
        afterStatement(start, () -> {
            if (isCopied) {
                copy(target, changes, before, markers);
                return;
            }
            if (mayHideChange) {
                awaitCommit(target, changes.lasting(), markers);
            }
            confine(target, changes);
        });
    }

    private void afterStatement(long start, Work work) throws IOException {
        try {
            work.run();
        } catch (IOException | SqlFailure | Rejected e) {
            client.takeBack(start);
            if (isInBlock()) {
                throw e;
            }
            throw endSession();
        }
    }

    /** After a commit the session cannot go on without its settings. */
    private SqlFailure endSession() {
        control.backend().close();
        return new SqlFailure(Errors.STATE_LOST);
    }

    private void copy(Target target, SettingChanges changes, Map<String, String> before, Map<String, String> markers)
            throws IOException {
        Map<String, String> changed = SessionParameters.valuesIn(target.backend(), changes.names());
        Set<String> unclear = new HashSet<>(changed.keySet());
        if (isInBlock()) {
            changes.local().stream().filter(changed::containsKey).forEach(setLocally::add);
        }
        changed.entrySet().removeAll(before.entrySet());
        // It is unknown whether the function has repeated the value of a SET LOCAL with SET.
        unclear.removeIf(
                name -> changed.containsKey(name) || !changes.lasting().contains(name) || !setLocally.contains(name));
        if (!unclear.isEmpty()) {
            awaitCommit(target, unclear, markers);
        }
        if (!adopt(changed, changes.local(), target)) {
            confine(target, changes);
            return;
        }
        target.settings().changedByCode(changed.keySet(), changes.lasting());
        if (isInBlock()) {
            lasting.changed(changed.keySet(), confinement().isPresent());
        }
    }

    /** Code may have set these for the session. The block stays in its group, whose commit will show that. */
    private void awaitCommit(Target target, Set<String> names, Map<String, String> markers) throws IOException {
        if (!target.isInGroup() || confinement().orElse(target.group()) != target.group()) {
            throw unclearValue(names.iterator().next());
        }
        lasting.changed(names.stream().filter(SettingChanges::isCopied).collect(Collectors.toSet()), true);
        lasting.keep(markers, subtransaction.get());
        inDoubt = target;
        groupOfBlock = OptionalInt.of(target.group());
        Set<String> builtIn = new HashSet<>(names);
        builtIn.removeIf(name -> name.contains(".") || !setLocally.contains(name));
        SessionParameters.valuesIn(target.backend(), builtIn).forEach((name, value) -> {
            if (lasting.isMarker(name, value)) {
                throw unclearValue(name);
            }
        });
    }

    /** The groups have committed the block, and the control session is about to. */
    void committed() {
        try {
            if (inDoubt != null && !adopt(lasting.read(inDoubt), Set.of(), inDoubt)) {
                throw endSession();
            }
        } catch (IOException | SqlFailure | Rejected e) {
            throw endSession();
        }
    }

    private static String assignments(Map<String, String> values, Set<String> local) {
        return values.entrySet().stream()
                .map(each -> "pg_catalog.set_config(%s, %s, %s)"
                        .formatted(
                                Sql.literal(each.getKey()),
                                Sql.literal(each.getValue()),
                                local.contains(each.getKey())))
                .collect(Collectors.joining(", ", "SELECT ", ""));
    }

    /** Returns false for a value that only a group accepts, such as a role that is not committed. */
    private boolean adopt(Map<String, String> values, Set<String> local, Target source) throws IOException {
        if (values.isEmpty()) {
            return true;
        }
        boolean isInBlock = isInBlock();
        String sql = assignments(values, local);
        settings.changing(values.keySet());
        try {
            control.runOwn(isInBlock ? "SAVEPOINT omnisql_copy; " + sql + "; RELEASE omnisql_copy" : sql);
            hasCopiedInBlock |= isInBlock;
            return true;
        } catch (Rejected e) {
            if (!source.isInGroup()) {
                throw e;
            }
            if (isInBlock) {
                control.runOwn("ROLLBACK TO omnisql_copy; RELEASE omnisql_copy");
            }
            return false;
        }
    }

    private void confine(Target target, SettingChanges changes) {
        noteLocal(changes);
        if (changes.lasting().isEmpty()) {
            groupOfBlock = OptionalInt.of(target.group());
        } else {
            groupOfSession = OptionalInt.of(target.group());
            target.noteState();
        }
    }

    /**
     * The client's own SET, RESET or set_config has run in the control session, in a block.
     *
     * @param group the session that has run it too
     * @param mayBeVolatile whether it may have computed another value there
     */
    public void changedByClient(SettingChanges changes, @Nullable Target group, boolean mayBeVolatile)
            throws IOException {
        noteLocal(changes);
        lasting.changed(settings.copiedAmong(changes.names()), group != null);
        if (group != null
                && mayBeVolatile
                && changes.canBeCopied()
                && !changes.lasting().isEmpty()) {
            group.backend()
                    .execute(assignments(SessionParameters.valuesIn(control.backend(), changes.lasting()), Set.of()));
        }
    }

    /** Bounds what a block remembers. Throws if it names too many settings. */
    public void count(SettingChanges changes) {
        if (isInBlock()) {
            if (named.size() >= NAMES_MAX && !named.containsAll(changes.names())) {
                throw new SqlFailure(
                        SqlState.PROGRAM_LIMIT_EXCEEDED, "a transaction can change at most " + NAMES_MAX + " settings");
            }
            named.addAll(changes.names());
        }
    }

    private void noteLocal(SettingChanges changes) {
        if (isInBlock()) {
            setLocally.addAll(settings.copiedAmong(changes.local()));
            hasComputedLocal |= changes.local().contains("");
        }
    }

    private static SqlFailure unclearValue(String name) {
        return Sql.unsupported(
                "the router cannot tell which value of \"" + name + "\" outlasts the transaction",
                "Change this setting in only one way within a transaction.");
    }

    private boolean isInBlock() {
        return control.backend().status() != 'I';
    }

    void endBlock() {
        setLocally.clear();
        named.clear();
        lasting.clear();
        inDoubt = null;
        hasComputedLocal = false;
        groupOfBlock = OptionalInt.empty();
        hasCopiedInBlock = false;
    }

    /** DISCARD ALL has ended the sessions in the groups. */
    public void discard() {
        groupOfSession = OptionalInt.empty();
    }
}
