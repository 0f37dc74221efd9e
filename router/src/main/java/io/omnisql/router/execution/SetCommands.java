package io.omnisql.router.execution;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.postgres.sql.Statement.Trait;
import io.omnisql.router.code.SettingChanges;
import io.omnisql.router.state.Request;
import io.omnisql.router.state.SessionParameters;
import io.omnisql.router.state.Shared;
import io.omnisql.router.state.Target;
import io.omnisql.router.state.Targets;
import io.omnisql.router.statement.Parameters;
import io.omnisql.router.transaction.Blocks;
import io.omnisql.router.transaction.Transaction;
import io.omnisql.router.wire.Channel;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Runs a client's SET, RESET and set_config in the control session, and in a group to which {@code CodeSettings} has confined it. */
final class SetCommands {
    private final Shared shared;
    private final Targets targets;
    private final SessionParameters settings;
    private final Blocks blocks;
    private final Channel client;

    SetCommands(Shared shared, Targets targets, SessionParameters settings, Blocks blocks, Channel client) {
        this.shared = shared;
        this.targets = targets;
        this.settings = settings;
        this.blocks = blocks;
        this.client = client;
    }

    void run(Request request) throws IOException {
        Statement statement = request.statement().traits();
        Parameters bound = request.parameters();
        SessionParameters.check(statement);
        SettingChanges changes = blocks.changesOf(request);
        if (changes.names().contains("seed")) {
            throw Sql.unsupported("the setting seed would reach no group", "Use SELECT setseed(...).");
        }
        blocks.codeSettings().count(changes);
        Target group = blocks.confinement().isPresent()
                ? setInGroup(
                        request,
                        settings.copiedAmong(changes.names()),
                        blocks.confinement().getAsInt())
                : null;
        if (statement.has(Trait.SET_CONFIG)) { // A node needs no names of local settings, but a router copies them too.
            statement = statement.boundTo(request.statement().text());
        }
        settings.changing(
                bound == null ? statement : statement.boundTo(bound.bytes().toString(StandardCharsets.ISO_8859_1)));
        if (statement.has(Trait.SET_CONFIG) && changes.hasComputedName()) {
            runAndLearnNames(request);
        } else {
            targets.control().run(request);
        }
        if (blocks.isOpen()) {
            blocks.codeSettings().changedByClient(changes, group, statement.has(Trait.SET_CONFIG));
        } else {
            settings.reverted(true);
        }
    }

    /** PostgreSQL has no list of custom settings, so {@code omnisql.set_config} reports each name. */
    private void runAndLearnNames(Request request) throws IOException {
        Set<String> names = new HashSet<>();
        targets.control().run(OwnFunctions.inPlaceOf(Set.of("set_config"), request), notice -> {
            boolean isName = BackendMessage.field(notice, 's').equals("omnisql_setting");
            if (isName && names.size() <= SessionParameters.CUSTOM_MAX) {
                names.add(Messages.utf8(BackendMessage.field(notice, 'M')));
            }
            return !isName;
        });
        settings.changing(names);
    }

    /** The router sends a group only the values that change in the control session, which would not undo what code has set there. */
    private @Nullable Target setInGroup(Request request, Set<String> names, int group) throws IOException {
        boolean resetsAll =
                request.outline().has(0, "reset") && request.outline().has(1, "all");
        if (!resetsAll && (names.isEmpty() || !mayHaveOwnValues(group, names))) {
            return null;
        }
        Target target = blocks.isOpen() ? join(request, group) : blocks.inGroup(group);
        long start = client.position();
        try {
            target.run(request);
        } finally {
            client.takeBack(start);
        }
        target.settings().changedByClient(names);
        return target;
    }

    /** Unlike set_config, SET takes no snapshot. */
    private Target join(Request request, int group) throws IOException {
        Transaction transaction = blocks.transaction();
        Map<String, String> wanted = settings.forGroup(group, shared.catalog().layout());
        return transaction.isBeforeSnapshot() && request.outline().traits().kind() == Kind.SET
                ? transaction.joinToLock(List.of(group), wanted).getFirst()
                : transaction.join(group, wanted);
    }

    /** Asking a part of the block could take its snapshot. */
    private boolean mayHaveOwnValues(int group, Set<String> names) throws IOException {
        if (blocks.begun().filter(open -> open.has(group)).isPresent()) {
            return true;
        }
        return !SessionParameters.valuesIn(blocks.inGroup(group).backend(), names)
                .equals(SessionParameters.valuesIn(targets.control().backend(), names));
    }
}
