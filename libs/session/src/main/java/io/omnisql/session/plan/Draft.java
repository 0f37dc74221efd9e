package io.omnisql.session.plan;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.sql.Footprint;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.postgres.sql.Statement.Trait;
import io.omnisql.session.plan.Plan.Delivery;
import io.omnisql.session.plan.Plan.Freshness;
import io.omnisql.session.plan.SessionView.Mode;
import java.util.List;
import java.util.function.Predicate;

/** A plan that still lacks its {@link Guards}. */
record Draft(
        Site site,
        ClientSettings settings,
        Plan.Prerequisite prerequisite,
        Freshness freshness,
        Delivery delivery,
        Effects named) {
    private static final List<Trait> SURVEYED =
            List.of(Trait.RESOURCES, Trait.RELEASES, Trait.CREATES, Trait.SETTINGS, Trait.OWN_SETTINGS, Trait.RESETS);

    /** When answers wait until all earlier WAL is decided. A request has the highest step of what it does. */
    private enum Barrier {
        NEVER,
        /** It advances a sequence. A commit that the node watches waits, and covers that WAL. */
        UNLESS_WATCHED,
        /** Its code is unknown, or its commit may not wait. */
        ALWAYS,
        /** The slots must be in the log too. */
        WITH_SLOTS
    }

    /**
     * Adds what the leader must do.
     *
     * @param statements those of the request, or of its latest part
     * @param reached what they may do through the primary's stored code
     */
    Plan.Run complete(List<Statement> statements, Footprint reached, SessionView session) {
        if (site == Site.STANDBY) {
            return new Plan.Run(site, settings, prerequisite, freshness, delivery, Guards.NONE, named);
        }
        Effects effects = reached.has(Trait.HIDDEN_WRITE) ? named.withQueriesAs(Effects.Commit.CALL) : named;
        Predicate<Trait> now = trait -> effects.has(trait) || reached.has(trait);
        Predicate<Trait> inTransaction = now.or(session.earlier()::has);
        // The query of a cursor runs at FETCH, or WITH HOLD at COMMIT, so those may do what the earlier statements of
        // their transaction name.
        boolean commits = has(statements, Kind.COMMIT);
        boolean runsCursor = has(statements, Kind.CURSOR) || (commits && inTransaction.test(Trait.RESOURCES));
        boolean reachesUnknownCode =
                reached.pin() != null || (session.earlier().pin() != null && (commits || runsCursor));
        boolean commitsAsynchronously =
                (effects.mayWrite() || (effects.endsTransaction() && reached.has(Trait.COMMIT_MODE)))
                        && (session.has(Mode.ASYNCHRONOUS_COMMIT)
                                || inTransaction.test(Trait.COMMIT_MODE)
                                || (session.has(Mode.OWN_COMMIT_MODE) && inTransaction.test(Trait.RESETS)));
        boolean showsUnknownCode =
                reachesUnknownCode && (effects.mayWrite() || effects.has(Kind.READ) || effects.has(Kind.CURSOR));
        Barrier barrier = barrier(runsCursor ? inTransaction : now, commitsAsynchronously || showsUnknownCode);
        // The rows of a query may leave before its commit, or before an error.
        boolean answersAfterCommit = !effects.has(Kind.READ);
        boolean needsBarrier =
                barrier.compareTo(delivery.isWatched() && answersAfterCommit ? Barrier.UNLESS_WATCHED : Barrier.NEVER)
                        > 0;
        boolean needsConfirmation = freshness == Freshness.CONFIRMED_LEADER;
        boolean mayBeStale =
                settings.readLevel() == ReadLevel.LOCAL && !Repetition.mayLock(effects.has(Kind.WRITE), now);
        var guards = new Guards(
                needsConfirmation,
                needsBarrier,
                !mayBeStale || effects.mayWrite() || needsBarrier || needsConfirmation,
                barrier == Barrier.WITH_SLOTS,
                // The commit of a watched or keyed write has its id, and is decided before the answer leaves.
                now.test(Trait.TRANSACTION_IDS)
                        && !(effects.mayCommit()
                                && (delivery == Delivery.KEYED
                                        || (delivery == Delivery.WATCHED && answersAfterCommit))),
                commitsAsynchronously,
                mayBeStale,
                sequel(effects, inTransaction));
        return new Plan.Run(site, settings, prerequisite, freshness, delivery, guards, effects);
    }

    private static Guards.Sequel sequel(Effects effects, Predicate<Trait> inTransaction) {
        if (!effects.endsInBlock() && SURVEYED.stream().anyMatch(inTransaction)) {
            return Guards.Sequel.SURVEY;
        }
        return effects.endsTransaction() ? Guards.Sequel.COMMIT : Guards.Sequel.NOTHING;
    }

    private static Barrier barrier(Predicate<Trait> does, boolean mayShowAnyWal) {
        if (does.test(Trait.SLOT)) {
            return Barrier.WITH_SLOTS;
        }
        return mayShowAnyWal ? Barrier.ALWAYS : does.test(Trait.SEQUENCE) ? Barrier.UNLESS_WATCHED : Barrier.NEVER;
    }

    private static boolean has(List<Statement> statements, Kind kind) {
        for (Statement statement : statements) {
            if (statement.kind() == kind) {
                return true;
            }
        }
        return false;
    }
}
