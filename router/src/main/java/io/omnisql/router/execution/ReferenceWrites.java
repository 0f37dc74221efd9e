package io.omnisql.router.execution;

import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.code.Reach;
import io.omnisql.router.code.ReferenceCascades;
import io.omnisql.router.commit.Participant;
import io.omnisql.router.reference.Permit;
import io.omnisql.router.state.Request;
import io.omnisql.router.state.SessionParameters;
import io.omnisql.router.state.Shared;
import io.omnisql.router.state.Target;
import io.omnisql.router.state.Targets;
import io.omnisql.router.statement.Outline;
import io.omnisql.router.transaction.Blocks;
import io.omnisql.router.transaction.Transaction;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Channel;
import io.omnisql.router.wire.Errors;
import io.omnisql.router.wire.Rejected;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Runs a statement that may write to reference tables with a {@link Permit} in group 1, and then repeats its changes in the copies. */
final class ReferenceWrites {
    private final Shared shared;
    private final Targets targets;
    private final SessionParameters settings;
    private final Blocks blocks;
    private final Channel client;

    ReferenceWrites(Shared shared, Targets targets, SessionParameters settings, Blocks blocks, Channel client) {
        this.shared = shared;
        this.targets = targets;
        this.settings = settings;
        this.blocks = blocks;
        this.client = client;
    }

    Target run(Request request, Target.Execution execution) throws IOException {
        Target target = runAndRepeat(request, execution);
        if (blocks.reachOf(request).mayLockReferenceRows()) {
            blocks.begun().ifPresent(Transaction::noteLockOfReferenceRows);
        }
        return target;
    }

    private Target runAndRepeat(Request request, Target.Execution execution) throws IOException {
        if (needsPermit(request)) {
            return runWithPermit(blocks.reachOf(request), execution);
        }
        long start = client.position();
        try {
            return execution.run();
        } catch (Rejected e) {
            if (!Permit.isMissing(e.error())) {
                throw e;
            }
            shared.engine()
                    .follow(shared.catalog().refresh().version()); // Another router may just have shared the table.
            if (!needsPermit(request)) {
                throw e;
            }
            if (blocks.isOpen() || request.outline().traits().kind() == Kind.OTHER || !client.takeBack(start)) {
                throw new SqlFailure(SqlError.withHint(
                        SqlState.SERIALIZATION_FAILURE,
                        "a table was shared during the transaction",
                        "Repeat the transaction."));
            }
            return runWithPermit(blocks.reachOf(request), execution);
        }
    }

    private boolean needsPermit(Request request) throws IOException {
        Outline outline = request.outline();
        if (!blocks.reachOf(request).mayWriteReferenceTable()
                || (outline.has(0, "copy")
                        && !outline.has(1, "(")
                        && outline.traits().kind() != Kind.COPY_IN)) {
            return false;
        }
        SessionParameters.Tenant tenant = settings.tenant(shared.catalog().layout());
        return tenant == null || tenant.range().group() == Layout.FIRST_GROUP;
    }

    private Target runWithPermit(Reach reach, Target.Execution execution) throws IOException {
        blocks.beginImplicit();
        Backend first = join(Layout.FIRST_GROUP);
        if (first.row("SELECT pg_catalog.current_setting('transaction_read_only')::boolean")
                .flag(0)) {
            return execution.run();
        }
        Permit original = Permit.toWrite(shared.groups(), first);
        long start = client.position();
        Target target = execution.run();
        try {
            if (original.endWrites()) {
                repeatInCopies(original, reach);
            }
            original.end();
            return target;
        } catch (IOException | RuntimeException e) {
            client.takeBack(start);
            throw e;
        }
    }

    /** The router's own map may lack a new group. No further one is added while the transaction has its locks. */
    private void repeatInCopies(Permit original, Reach reach) throws IOException {
        Layout layout = shared.groups().ask(Layout.FIRST_GROUP, Layout::read);
        var cascades = new ReferenceCascades(reach);
        var repetition = new Repetition(
                original,
                cascades,
                reach.mayLockReferenceRows() || blocks.transaction().hasLockedReferenceRows());
        if (cascades.mayDraw()) {
            targets.lastValues().drawsAnywhere(layout);
        }
        for (int group : layout.groups()) {
            if (group != Layout.FIRST_GROUP) {
                Backend session = join(group);
                Permit copy = Permit.toCopy(shared.groups(), new Participant(group, session));
                original.sendChanges(copy);
                repetition.applyIn(session);
                copy.end();
            }
        }
    }

    private Backend join(int group) throws IOException {
        return blocks.transaction().join(group, settings.forServers()).backend();
    }

    /** Tells the client about new reference tables, which it may not have asked for. */
    static void announce(List<String> tables, Channel client) throws IOException {
        for (String table : tables) {
            String text = Messages.raw("table " + table + " is now a reference table, with a copy in every group");
            client.write(Errors.of(Map.of('S', "NOTICE", 'V', "NOTICE", 'C', "00000", 'M', text))
                    .setByte(0, (byte) 'N'));
        }
    }
}
