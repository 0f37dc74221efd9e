package io.omnisql.cli.machine;

import io.omnisql.admin.MembershipView;
import io.omnisql.admin.client.AdminClient;
import io.omnisql.admin.join.Credentials;
import io.omnisql.admin.join.RedeemRequest;
import io.omnisql.certificates.CertificateFolder;
import io.omnisql.certificates.KeyedCertificate;
import io.omnisql.certificates.Pem;
import io.omnisql.cli.cluster.AdminClients;
import io.omnisql.cli.cluster.Connections;
import io.omnisql.cli.cluster.Discovery;
import io.omnisql.cli.cluster.NodeSettings;
import io.omnisql.cli.output.Progress;
import io.omnisql.cli.output.Table;
import io.omnisql.cli.output.Terminal;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import io.omnisql.cli.system.Installation;
import io.omnisql.cli.system.Secrets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sets up the node of this machine, starts it, and waits until it is a ready member. It continues an interrupted setup. */
public final class Setup {
    private static final Duration WAIT_MAX = Duration.ofMinutes(5);
    /** Each question costs both nodes a TLS handshake. */
    private static final Duration WORK_PAUSE = Duration.ofSeconds(1);

    private static final Set<String> TEMPORARY_FAILURES = Set.of(
            "unreachable",
            "starting",
            "not_running",
            "no_leader",
            "member_id_used",
            "learner_not_ready",
            "other_configuration",
            "not_decided",
            "no_member");

    private final MachineSettings settings;
    private final MachineFolder folder;
    private final Installation installation;
    private final NodeProcess process;
    private final Terminal terminal;

    /** Does nothing before {@link #init} or {@link #join}. */
    public Setup(MachineSettings settings, Installation installation, Terminal terminal) {
        this.settings = settings;
        this.folder = settings.folder();
        this.installation = installation;
        this.process = NodeProcess.of(folder, installation);
        this.terminal = terminal;
    }

    /** Creates a cluster with this node as its only member. */
    public MembershipView init(Progress progress) {
        check();
        if (!folder.hasSettings()) {
            folder.begin();
            KeyedCertificate authority = CertificateFolder.newAuthority(Instant.now());
            store(new Credentials(
                    Pem.text(authority.chain()),
                    Pem.text(authority.key()),
                    Secrets.key(),
                    Secrets.key(),
                    Secrets.password(),
                    List.of()));
            folder.write(MachineFolder.BOOTSTRAP_MARKER, "");
        }
        return complete(Step::readiness, progress);
    }

    /** Adds this node to a cluster, in place of the member {@code replaced} unless that is null. */
    public MembershipView join(Invitation invitation, @Nullable Long replaced, Progress progress) {
        check();
        var request =
                new RedeemRequest(null, settings.endpoints().peerAddress(), System.getProperty("os.arch"), replaced);
        if (!folder.hasSettings()) {
            if (!folder.isUnfinished()) {
                invitation.redeem(request, progress); // Only a check, so that a refusal leaves no file.
            }
            store(Credentials.of(invitation.redeem(request.withAttempt(folder.begin()), progress)));
        } else if (!folder.fingerprint().equals(invitation.token().authority())) {
            throw otherSetup();
        }
        AdminClient member = invitation.client(folder.read(MachineFolder.ADMIN_TOKEN));
        return complete(node -> new Joining(node, member, request).step(), progress);
    }

    /** The client of this machine's node. */
    public AdminClient node() {
        var discovery = new Discovery(installation, new Connections(installation.environment(), null, null));
        return discovery.in(folder.path()).nodes().getFirst().admin();
    }

    /** Tells people how to connect. */
    public Table access() {
        Endpoints at = settings.endpoints();
        var table = new Table("SQL", at.host() + ":" + at.port(Endpoints.Port.SQL));
        table.add("Web console", "https://" + at.host() + ":" + at.port(Endpoints.Port.HTTP) + "/console/");
        table.add("Database", "omnisql");
        table.add("Role", folder.settings().text("omnisql.bootstrap.role").orElse("app"));
        table.add("Password file", folder.path().resolve(MachineFolder.PASSWORD));
        table.add("CA certificate", folder.certificates().authorityFile());
        return table;
    }

    private void check() {
        settings.check();
        process.checkPossible();
        folder.checkAvailable();
        if (!folder.hasSettings()) {
            settings.endpoints().checkUsable();
        } else if (!settings.continues(folder.settings())) {
            throw otherSetup();
        }
    }

    private Failure otherSetup() {
        return new Failure(
                ExitCode.USAGE,
                folder.path()
                        + " has an unfinished setup with another cluster or address. Repeat that command, or run 'omnisql stop' and delete the folder");
    }

    private void store(Credentials credentials) {
        folder.store(credentials, settings.endpoints().certificateHosts());
        credentials.sharedSettings().stream()
                .filter(key -> !settings.chosen().containsKey(key))
                .forEach(key -> terminal.note("Warning: the member has the setting " + key + ". Add it to "
                        + folder.settingsFile() + " too, and restart the node"));
    }

    private MembershipView complete(Function<AdminClient, Step> next, Progress progress) {
        try {
            writeSettings();
            process.launch();
            AdminClient node = node();
            await(() -> started(node), progress);
            MembershipView member = await(() -> next.apply(node), progress);
            folder.finish();
            return member;
        } catch (Failure failure) {
            throw new Failure(
                    failure.exitCode(),
                    failure.code(),
                    failure.getMessage() + "\nRepeat the command to continue. 'omnisql logs' shows the node's log");
        }
    }

    /** A repeated command may correct a setting. */
    private void writeSettings() {
        String text = settings.text();
        if (!folder.hasSettings() || !folder.read(NodeSettings.FILE).equals(text.strip())) {
            process.stop();
            folder.write(NodeSettings.FILE, text);
        }
        if (!settings.hasInstalledPostgres()) {
            terminal.note(
                    "Warning: PostgreSQL 17 was not found. The node runs its embedded one, which is not for production");
        }
    }

    private MembershipView await(Supplier<Step> next, Progress progress) {
        long lastWork = System.nanoTime();
        while (true) {
            switch (attempt(next)) {
                case Step.Done(MembershipView member) -> {
                    return member;
                }
                case Step.Working(String activity) -> {
                    lastWork = System.nanoTime();
                    progress.waitFor(activity);
                    LockSupport.parkNanos(WORK_PAUSE.toNanos());
                }
                case Step.Waiting(String reason) -> {
                    if (System.nanoTime() - lastWork > WAIT_MAX.toNanos()) {
                        throw new Failure(
                                ExitCode.TIMEOUT, "No progress for " + WAIT_MAX.toMinutes() + " minutes: " + reason);
                    }
                    progress.waitFor(reason);
                }
            }
        }
    }

    private Step started(AdminClient node) {
        try {
            return new Step.Done(node.membership());
        } catch (Failure failure) {
            if (!failure.getMessage().endsWith(AdminClients.NO_CONNECTION)) {
                throw failure;
            }
            process.checkRuns();
            return new Step.Waiting("Starting the node");
        }
    }

    private Step attempt(Supplier<Step> next) {
        try {
            return next.get();
        } catch (Failure failure) {
            process.checkRuns();
            if (!TEMPORARY_FAILURES.contains(failure.code())) {
                throw failure;
            }
            return new Step.Waiting("Waiting: " + failure.getMessage());
        }
    }
}
