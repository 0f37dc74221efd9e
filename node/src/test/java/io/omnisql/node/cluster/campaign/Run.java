package io.omnisql.node.cluster.campaign;

import static org.junit.jupiter.api.Assertions.assertAll;

import io.omnisql.client.connection.SessionSettings.WriteRetry;
import io.omnisql.node.cluster.Histories;
import io.omnisql.node.cluster.SmallDisks;
import io.omnisql.node.cluster.campaign.feature.Clients;
import io.omnisql.node.cluster.campaign.feature.Copies;
import io.omnisql.node.cluster.campaign.feature.Feature;
import io.omnisql.node.cluster.campaign.feature.FeatureKind;
import io.omnisql.node.cluster.campaign.feature.TransactionIdLimit;
import io.omnisql.testkit.Folders;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.ReleaseBuild;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.function.Executable;

/** One cluster that follows a plan, with the consistency workloads and the load of its features. */
final class Run implements AutoCloseable {
    private final Plan plan;
    private final Random random;
    private final Path folder = Files.createTempDirectory("omnisql-campaign-");
    private final SmallDisks disks = new SmallDisks();
    private final Machines machines = new Machines();
    private final List<Feature> features;
    private final TestCluster cluster;
    private boolean isRecovered;

    Run(Plan plan) throws IOException {
        this.plan = plan;
        this.random = new Random(plan.seed());
        this.features =
                plan.features().stream().map(kind -> kind.create(folder)).toList();
        Map<String, String> settings = new HashMap<>(TestCluster.PRODUCT_TIMING);
        settings.putAll(PostgresPrograms.settings());
        settings.put("OMNISQL_VERIFY_PERIOD", "20s");
        settings.put("OMNISQL_LOG_RETAINED_BYTES", Integer.toString(64 << 20));
        settings.put("OMNISQL_POSTGRES_PARAMETERS_MAX_WAL_SIZE", "128MB");
        features.forEach(feature -> settings.putAll(feature.settings()));
        this.cluster = TestCluster.configure(folder, Clients.MEMBERS.size(), settings);
    }

    /** Fails with all violations that it has found, or with the first one after which the cluster does not recover. */
    void perform() throws Exception {
        start();
        var partial = new PartialFaults(cluster);
        var injector = new Injector(cluster, disks, machines, partial, random);
        var load = new FeatureLoad(features, cluster, random);
        List<Executable> checks = new ArrayList<>();
        checks.add(() -> injectUnderLoad(injector, load));
        checks.add(injector::assertServedMeanwhile);
        checks.add(load::assertOnlyListedErrors);
        checks.add(partial::assertOnlyTrueAlarms);
        features.forEach(feature -> checks.add(whileRecovered(() -> feature.check(cluster))));
        checks.add(whileRecovered(() -> Copies.assertUndamaged(cluster)));
        if (isNearTheLimitOfIds()) {
            checks.add(whileRecovered(() -> failOverAtTheLimitOfIds(injector)));
        }
        assertAll(checks);
    }

    private boolean isNearTheLimitOfIds() {
        return plan.features().contains(FeatureKind.TRANSACTION_IDS_NEAR_THEIR_LIMIT);
    }

    private void start() throws Exception {
        String release = System.getProperty("release", "");
        if (!release.isEmpty()) {
            cluster.useProgram(new ReleaseBuild(release).node());
        }
        disks.mountImages(cluster);
        disks.assumeMounted();
        machines.equip(cluster, isNearTheLimitOfIds() ? TransactionIdLimit.AFTER_INITDB : "");
        cluster.startAll();
        for (Feature feature : features) {
            feature.start(cluster);
        }
    }

    private void injectUnderLoad(Injector injector, FeatureLoad load) throws Exception {
        var histories = new Histories(cluster, Clients.entrances(features), plan.seed());
        histories.checkDuring(random.nextBoolean() ? WriteRetry.NEVER : WriteRetry.WITH_KEY, () -> {
            try (load) {
                load.start();
                for (Fault fault : plan.faults()) {
                    for (Feature feature : features) {
                        feature.beforeFault(cluster, random);
                    }
                    // The load alone can have deposed a leader since the last recovery.
                    cluster.recover(Clients.MEMBERS);
                    injector.inject(fault, histories::awaitProgress);
                }
            }
            for (Feature feature : features) {
                feature.settle(cluster);
            }
        });
        isRecovered = true;
    }

    /** After a failed recovery these checks would only wait for their deadlines. */
    private Executable whileRecovered(Executable check) {
        return () -> {
            if (isRecovered) {
                check.execute();
            }
        };
    }

    /** The workloads cannot run here, because PostgreSQL refuses their writes. */
    private void failOverAtTheLimitOfIds(Injector injector) throws Exception {
        TransactionIdLimit.reach(cluster);
        TestNode leader = cluster.leader();
        Fault fault = random.nextBoolean() ? Fault.KILL : Fault.RESTART;
        injector.inject(fault, leader, () -> cluster.awaitLeaderOtherThan(leader.id()));
        TransactionIdLimit.release(cluster);
        cluster.assertEqualDumps();
    }

    @Override
    public void close() throws IOException {
        try (Closeable _ = () -> Folders.delete(folder);
                machines;
                disks;
                cluster) {
            for (Feature feature : features) {
                feature.close();
            }
        }
    }
}
