package io.omnisql.router.code;

import io.omnisql.router.code.Reference.Use;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings that a statement may change. PostgreSQL lists no custom settings, and does not show how long a value lasts, so both come from
 * the texts. A change whose scope is computed is in both sets, and one whose name is computed has an empty name.
 *
 * @param local those that it changes until the end of the transaction
 * @param lasting those that it changes for the session
 * @param isDeferred whether a change can happen after the statement has ended
 */
public record SettingChanges(Set<String> local, Set<String> lasting, boolean isDeferred) {
    /** Those of most statements. */
    public static final SettingChanges NONE = new SettingChanges(Set.of(), Set.of(), false);

    /** These belong to the router, to a node, to a transaction or to one server. */
    private static final Pattern NOT_COPIED = Pattern.compile(
            "(omnisql|omnisql_shard|postgres_fdw)\\..*"
                    + "|transaction_(isolation|read_only|deferrable)|plan_cache_mode|idle_session_timeout|seed|session_authorization");

    /** Those of a statement and all code that it reaches. The router does not see when the code of a temporary object runs. */
    public static SettingChanges of(Reach reach) {
        if (!reach.has(Feature.LOCAL_SETTING) && !reach.has(Feature.SESSION_SETTING)) {
            return NONE;
        }
        boolean isDeferred = reach.hasInStatement(Feature.TEMPORARY)
                || reach.all().stream()
                        .filter(each -> each.usage().has(Feature.DEFERRED))
                        .flatMap(each -> reach.code().closure(each, _ -> true).stream())
                        .map(Definition::usage)
                        .anyMatch(usage -> usage.has(Feature.LOCAL_SETTING) || usage.has(Feature.SESSION_SETTING));
        return of(reach.all().stream().map(Definition::usage).toList(), isDeferred);
    }

    private static SettingChanges of(List<Usage> texts, boolean isDeferred) {
        return new SettingChanges(namesIn(texts, Use.SET_LOCAL), namesIn(texts, Use.SET), isDeferred);
    }

    /** Those of a client's SET or RESET. */
    public static SettingChanges ofCommand(byte[] sql) {
        return of(List.of(UsageScanner.ofCode(sql)), false);
    }

    private static Set<String> namesIn(List<Usage> texts, Use use) {
        return texts.stream()
                .flatMap(text -> text.references().stream())
                .filter(reference -> reference.use() == use)
                .map(Reference::name)
                .collect(Collectors.toSet());
    }

    /** These changes with the values of the statement's parameters, numbered from 0. An unknown value is empty. */
    public SettingChanges bound(IntFunction<String> parameters) {
        return isEmpty() ? this : new SettingChanges(bound(local, parameters), bound(lasting, parameters), isDeferred);
    }

    private static Set<String> bound(Set<String> names, IntFunction<String> parameters) {
        return names.stream()
                .map(name -> name.startsWith("$")
                        ? SettingName.of(parameters.apply(Integer.parseInt(name.substring(1)) - 1))
                        : name)
                .collect(Collectors.toSet());
    }

    /** Whether the statement changes no setting. */
    public boolean isEmpty() {
        return local.isEmpty() && lasting.isEmpty();
    }

    /** Whether the text does not show the name of some setting. */
    public boolean hasComputedName() {
        return names().contains(SettingName.UNKNOWN);
    }

    /** The names of both scopes. */
    public Set<String> names() {
        return Stream.concat(local.stream(), lasting.stream()).collect(Collectors.toSet());
    }

    /** Whether the values of these settings after the statement tell all that another session must do. */
    public boolean canBeCopied() {
        return !isDeferred
                && Collections.disjoint(local, lasting)
                && names().stream().allMatch(SettingChanges::isCopied);
    }

    /** Whether the name is known, and that of a setting which has the client's value in all its sessions. */
    public static boolean isCopied(String name) {
        return !name.equals(SettingName.UNKNOWN) && !NOT_COPIED.matcher(name).matches();
    }
}
