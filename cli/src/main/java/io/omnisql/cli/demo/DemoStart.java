package io.omnisql.cli.demo;

import io.omnisql.admin.backup.Job;
import io.omnisql.admin.backup.Report;
import io.omnisql.admin.backup.Summary;
import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.cli.system.Deadline;
import io.omnisql.cli.system.Failure;
import io.omnisql.cli.system.Program;
import io.omnisql.cli.system.TextFiles;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The command {@code start} for all servers, with its options. The data folder keeps those that later commands need. */
record DemoStart(Caller caller, Place place, DemoOptions options) {
    void cluster() {
        if (options.backup != null) {
            new DataFolder(Path.of(options.backup)).create();
        }
        prepare("node");
        var cluster = new LocalCluster(caller, place.folder(), place.ports(), restoreSettings());
        if (options.readers != null) {
            cluster.createReaders(Integer.parseInt(options.readers));
        }
        if (options.gateways != null) {
            cluster.keepGateways(Integer.parseInt(options.gateways));
        }
        cluster.start();
        if (options.restore != null) {
            setPassword(cluster.member(_ -> true));
        }
        if (options.backup != null) {
            awaitBackup(cluster.member(_ -> true));
        }
        cluster.report().forEach(caller::say);
        advise("Web console", cluster, cluster.gateways().isEmpty() ? "1" : "gateway");
    }

    void database() {
        if (options.readers != null || options.backup != null || options.restore != null) {
            throw Caller.failure("'--readers', '--backup' and '--restore' cannot be used with groups");
        }
        if (options.gateways != null
                || (!options.fresh && !place.cluster(caller).gateways().isEmpty())) {
            throw Caller.failure(
                    "gateways cannot be used with groups. Start without groups and with '--gateways 0' to remove them");
        }
        if (!version().supportsSharding()) {
            throw Caller.failure(PostgresVersion.SHARDING_NEEDS);
        }
        prepare("node", "router");
        ShardedDatabase database = place.database(caller);
        if (place.cluster(caller).nodes().getFirst().folder().exists()) {
            database.adopt(place.cluster(caller));
        }
        database.start(options.groups == null ? database.count() : Integer.parseInt(options.groups));
        database.report().forEach(caller::say);
        advise("Web console of group 1", database.group(1), "router");
    }

    /** The chosen version, or else that of the cluster. Fails if an existing cluster has another one. */
    private PostgresVersion version() {
        place.cluster(caller).followUpgrade();
        PostgresVersion stored = place.folder()
                .read(DataFolder.POSTGRES_VERSION)
                .filter(_ -> !options.fresh)
                .flatMap(PostgresVersion::find)
                .orElse(PostgresVersion.DEFAULT);
        PostgresVersion chosen =
                options.postgresVersion == null ? stored : PostgresVersion.parse(options.postgresVersion);
        if (chosen != stored && !options.fresh && place.database(caller).exists()) {
            throw Caller.failure("the sharded database has PostgreSQL " + stored + ". --fresh deletes it");
        }
        if (chosen != stored
                && !options.fresh
                && place.cluster(caller).nodes().getFirst().folder().exists()) {
            throw Caller.failure("the cluster has PostgreSQL " + stored
                    + ". 'omnisql upgrade' changes that, and --fresh deletes the cluster");
        }
        return chosen;
    }

    /** Empty if the folder's choice stays, or the node's own binaries have this version. */
    private Optional<Path> postgresPrograms(PostgresVersion version) {
        if (options.postgresPrograms != null) {
            return Optional.of(DemoOptions.absolute(options.postgresPrograms));
        }
        if (version == PostgresVersion.DEFAULT
                || (!options.fresh && place.folder().has(DataFolder.POSTGRES_PROGRAMS))) {
            return Optional.empty();
        }
        Program fetch =
                caller.installation().script("scripts/embedded-postgresql.sh").with(version.toString());
        if (fetch.with("--fetch-only").runInForeground() != 0) { // A download can take longer than output() waits.
            throw Caller.failure("cannot fetch PostgreSQL " + version);
        }
        return Optional.of(Path.of(fetch.output().strip()));
    }

    private void prepare(String... programs) {
        PostgresVersion version = version();
        Optional<Path> postgresPrograms = postgresPrograms(version);
        if (options.fresh) {
            if (place.database(caller).exists()) {
                place.database(caller).delete();
            }
            place.cluster(caller).delete();
        }
        caller.installation().build(programs);
        DataFolder folder = place.folder();
        place.givenPorts().ifPresent(ports -> folder.write(DataFolder.PORT_OFFSET, ports.offset()));
        postgresPrograms.ifPresent(path -> folder.write(DataFolder.POSTGRES_PROGRAMS, path));
        if (options.postgresVersion != null) {
            folder.write(DataFolder.POSTGRES_VERSION, version);
        }
        if (options.backup != null) {
            folder.write(DataFolder.BACKUP_FOLDER, DemoOptions.absolute(options.backup));
        }
    }

    private Map<String, String> restoreSettings() {
        Map<String, String> settings = new HashMap<>();
        if (options.restore != null) {
            settings.put(
                    "OMNISQL_RESTORE_LOCATION",
                    DemoOptions.absolute(options.restore).toString());
        }
        if (options.until != null) {
            settings.put("OMNISQL_RESTORE_TARGET_TIME", options.until);
        }
        return settings;
    }

    /** A restored cluster has the passwords of its origin, but the other commands use the one in the data folder. */
    private void setPassword(LocalNode member) {
        try {
            member.admin().post("roles", Map.of("name", "app", "password", TextFiles.read(passwordFile())));
        } catch (Failure refused) {
            throw Caller.failure(
                    "the data are restored, but the password of the role app was not set: " + refused.getMessage());
        }
    }

    private void awaitBackup(LocalNode member) {
        caller.say("Waiting for the first backup ...");
        Deadline deadline = caller.deadline();
        for (Optional<String> why = whyNoBackup(member); why.isPresent(); why = whyNoBackup(member)) {
            member.checkRuns(caller.terminal());
            if (!deadline.pause(Caller.POLL)) {
                throw Caller.failure("no backup after %s s: %s. See: omnisql backup list"
                        .formatted(caller.readySeconds(), why.get()));
            }
        }
    }

    /** Empty if a backup exists. Fails if backups are off. */
    private Optional<String> whyNoBackup(LocalNode member) {
        Report report;
        try {
            report = member.admin().backups();
        } catch (Failure mayPass) {
            return Optional.of(mayPass.getMessage());
        }
        if (report.summary().lastBackupAt() != null) {
            return Optional.empty();
        }
        if (!report.enabled()) {
            throw Caller.failure("the nodes run without backups. Stop them with " + caller.command()
                    + " stop, and start them again");
        }
        return Optional.of(firstMessage(report));
    }

    private static String firstMessage(Report report) {
        Summary.Problem problem = report.summary().problem();
        if (problem != null) {
            return problem.message();
        }
        return report.jobs().stream()
                .map(Job::message)
                .filter(message -> !message.isEmpty())
                .findFirst()
                .orElse("");
    }

    private void advise(String console, LocalCluster cluster, String server) {
        caller.say(console + ": "
                + Loopback.http(cluster.nodes().getFirst().ports().http()) + "/console/");
        caller.say("Connect with %1$s psql %2$s, or as role app with the password in %3$s. Stop with %1$s stop"
                .formatted(caller.command(), server, passwordFile()));
    }

    private Path passwordFile() {
        return place.folder().file(DataFolder.PASSWORD);
    }
}
