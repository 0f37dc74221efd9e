package io.omnisql.router.session;

import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.router.code.SettingChanges;
import io.omnisql.router.wire.Channel;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Follows the settings that one client's functions, triggers and DO blocks change. It reads them before and after a statement, and repeats
 * the changes in the control session, from where they reach all groups like a SET. Changes that cannot be copied confine the client to
 * their group for as long as they last.
 */
final class CodeSettings {
    /** With more names in one block, any setting counts as one of them. */
    private static final int NAMES_MAX = 2_000;

    private static final String ANY = "";

    private final Target control;
    private final Settings settings;
    private final Channel client;

    /** The settings of the open block whose present value may end with it. */
    private final Set<String> setLocally = new HashSet<>();

    private final Set<String> setByClient = new HashSet<>();
    private final Set<String> setWithoutCopy = new HashSet<>();
    private OptionalInt groupOfBlock = OptionalInt.empty();
    private OptionalInt groupOfSession = OptionalInt.empty();
    private boolean hasCopiedInBlock;

    CodeSettings(Target control, Settings settings, Channel client) {
        this.control = control;
        this.settings = settings;
        this.client = client;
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
    void follow(Target target, SettingChanges changes, Across.Work statement) throws IOException {
        if (isInBlock() ? changes.isEmpty() : changes.lasting().isEmpty()) {
            statement.run();
            return;
        }
        if (!changes.canBeCopied()) {
            noteExclusive(changes.lasting(), setWithoutCopy, setByClient);
            statement.run();
            confine(target, changes);
            return;
        }
        Map<String, String> before = Settings.valuesIn(target.backend(), changes.names());
        long start = client.position();
        try {
            statement.run();
        } catch (Rejected e) {
            if (!isInBlock()) { // A procedure may have committed before its error.
                copyOrFail(target, changes, before, start);
            }
            throw e;
        }
        copyOrFail(target, changes, before, start);
    }

    /** Outside a block the statement has committed, so the session cannot go on without its settings. */
    private void copyOrFail(Target target, SettingChanges changes, Map<String, String> before, long start)
            throws IOException {
        try {
            copy(target, changes, before);
        } catch (IOException | SqlFailure | Rejected e) {
            client.takeBack(start);
            if (isInBlock()) {
                throw e;
            }
            control.backend().close();
            throw new SqlFailure(Errors.STATE_LOST);
        }
    }

    private void copy(Target target, SettingChanges changes, Map<String, String> before) throws IOException {
        Map<String, String> after = Settings.valuesIn(target.backend(), changes.names());
        Set<String> changed = after.keySet().stream()
                .filter(name -> !after.getOrDefault(name, "").equals(before.get(name)))
                .collect(Collectors.toSet());
        for (String name : changes.lasting()) {
            // Nothing shows whether the code has made a local value last.
            if (before.containsKey(name)
                    && !changed.contains(name)
                    && (setLocally.contains(name) || setLocally.contains(ANY))) {
                throw unclearValue(name);
            }
        }
        note(changes.local(), setLocally);
        after.keySet().retainAll(changed);
        if (changed.isEmpty() || adopt(after, changes, target)) {
            target.settings().changedByCode(changed, changes.lasting());
        } else {
            confine(target, changes);
        }
    }

    /** Returns false for a value that only a group accepts, such as a role that is not committed. */
    private boolean adopt(Map<String, String> values, SettingChanges changes, Target source) throws IOException {
        boolean isInBlock = isInBlock();
        String sql = values.entrySet().stream()
                .map(each -> "pg_catalog.set_config(%s, %s, %s)"
                        .formatted(
                                Sql.literal(each.getKey()),
                                Sql.literal(each.getValue()),
                                changes.local().contains(each.getKey())))
                .collect(Collectors.joining(", ", "SELECT ", ""));
        settings.changing(values.keySet());
        try {
            control.runOwn(isInBlock ? "SAVEPOINT omnisql_copy; " + sql + "; RELEASE omnisql_copy" : sql);
            hasCopiedInBlock |= isInBlock;
            return true;
        } catch (Rejected e) {
            if (source.site().group() == 0) {
                throw e;
            }
            if (isInBlock) {
                control.runOwn("ROLLBACK TO omnisql_copy; RELEASE omnisql_copy");
            }
            return false;
        }
    }

    private void confine(Target target, SettingChanges changes) {
        note(changes.local(), setLocally);
        if (changes.lasting().isEmpty()) {
            groupOfBlock = OptionalInt.of(target.site().group());
        } else {
            groupOfSession = OptionalInt.of(target.site().group());
            target.noteState();
        }
    }

    /** The client's own SET, RESET or set_config is about to run in the control session. */
    void changingByClient(SettingChanges changes) {
        noteExclusive(changes.names(), setByClient, setWithoutCopy);
        note(changes.local(), setLocally);
    }

    /** After the block the router gives the group the client's value, which would replace a later one of the code. */
    private void noteExclusive(Set<String> names, Set<String> noted, Set<String> excluded) {
        for (String name : names) {
            if (SettingChanges.isCopied(name) && excluded.contains(name)) {
                throw unclearValue(name);
            }
        }
        note(names, noted);
    }

    private void note(Set<String> names, Set<String> noted) {
        if (isInBlock()) {
            noted.addAll(noted.size() < NAMES_MAX ? names : Set.of(ANY));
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
        setByClient.clear();
        setWithoutCopy.clear();
        groupOfBlock = OptionalInt.empty();
        hasCopiedInBlock = false;
    }

    /** DISCARD ALL has ended the sessions in the groups. */
    void discard() {
        groupOfSession = OptionalInt.empty();
    }
}
