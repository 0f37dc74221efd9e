package io.omnisql.node.cluster.campaign.feature;

import java.nio.file.Path;

/** The features from which a seed chooses. */
public enum FeatureKind {
    BULK_WRITES,
    SLOTS,
    SUBSCRIPTION,
    BACKUPS,
    /** Needs {@link #BACKUPS}. */
    STANDBY_CLUSTER,
    READ_REPLICA,
    /** All clients connect to them. */
    GATEWAYS,
    MANY_DATABASES,
    TEMPLATES,
    LARGE_OBJECTS,
    TWO_PHASE_COMMITS,
    CHANGED_PARAMETERS,
    SMALL_WAL,
    REGRESSION_SCRIPTS,
    /** More clients than backends. */
    PRESSURE,
    /** They send much, read little and wait. */
    GREEDY_CLIENTS,
    /** The run ends at the limit. */
    TRANSACTION_IDS_NEAR_THEIR_LIMIT,
    /** Clients compete for locks, and listen. */
    CONTENDERS;

    /** Creates the feature, which keeps its files in this folder of the run. */
    public Feature create(Path folder) {
        return switch (this) {
            case BULK_WRITES -> new BulkWrites();
            case SLOTS -> new Slots();
            case SUBSCRIPTION -> new Subscription();
            case BACKUPS -> new Backups(folder);
            case STANDBY_CLUSTER -> new StandbyCluster(folder);
            case READ_REPLICA -> new ReadReplica();
            case GATEWAYS -> new Gateways();
            case MANY_DATABASES -> new ManyDatabases();
            case TEMPLATES -> new Templates();
            case LARGE_OBJECTS -> new LargeObjects();
            case TWO_PHASE_COMMITS -> new TwoPhaseCommits();
            case CHANGED_PARAMETERS -> new ChangedParameters();
            case SMALL_WAL -> new SmallWal();
            case REGRESSION_SCRIPTS -> new RegressionScripts(folder);
            case PRESSURE -> new Pressure();
            case CONTENDERS -> new Contenders();
            case GREEDY_CLIENTS -> new GreedyWaves();
            case TRANSACTION_IDS_NEAR_THEIR_LIMIT -> new TransactionIdLimit();
        };
    }
}
