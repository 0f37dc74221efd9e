package io.omnisql.node.replication.slots;

import io.omnisql.base.concurrent.Blocking;
import io.omnisql.base.file.DurableFile;
import io.omnisql.node.cluster.membership.Json;
import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.node.replication.decided.Timeline;
import io.omnisql.node.replication.wal.Lsn;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.postgres.server.SlotFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Copies the leader's anchor to a node whose own one is too new for a slot. Both sides block. */
final class AnchorTransfer {
    private static final Duration CALL_MAX = Duration.ofSeconds(30);
    private static final int PART_BYTES = 512 << 10;
    private static final long FREE_BYTES_MIN = 256L << 20;
    private static final String STOPPING = "The node stops";

    /** The snapshots and rewrite mappings of logical decoding have their position in their names. */
    private static final String DECODING_FILES = """
            SELECT path FROM (
                SELECT 'pg_logical/snapshots/' || name, regexp_match(name, '^([0-9A-F]+)-([0-9A-F]+)[.]snap$')
                FROM pg_ls_logicalsnapdir()
                UNION ALL
                SELECT 'pg_logical/mappings/' || name, regexp_match(name, '^map-.*-([0-9A-F]+)_([0-9A-F]+)-')
                FROM pg_ls_logicalmapdir()) AS files (path, lsn)
            WHERE array_to_string(lsn, '/')::pg_lsn - '0/0'
                BETWEEN ? AND CASE WHEN path LIKE '%.snap' THEN ? ELSE ? END""";

    private final PostgresServer server;
    private final Anchor anchor;
    private final PeerCalls peers;
    private volatile CompletableFuture<byte[]> lastCall = new CompletableFuture<>();
    private volatile boolean isClosed;

    /** The leader's anchor: its state file in Base64, and the files of logical decoding that the asking node lacks. */
    record Offer(Anchor.Positions positions, String state, List<String> paths) {}

    /** Asks for the bytes of a file from this offset on. An answer that is shorter than a full part ends the file. */
    record Part(String path, long offset) {}

    AnchorTransfer(PostgresServer server, Anchor anchor, PeerCalls peers) {
        this.server = server;
        this.anchor = anchor;
        this.peers = peers;
    }

    PostgresServer server() {
        return server;
    }

    Anchor anchor() {
        return anchor;
    }

    /** Answers a peer that has sent the positions of its own anchor. */
    byte[] offer(byte[] request) throws IOException {
        Anchor.Positions ofPeer = Json.read(request, Anchor.Positions.class);
        synchronized (anchor) {
            Anchor.Positions own = anchor.positions()
                    .filter(found -> found.confirmed() < ofPeer.confirmed())
                    .orElseThrow(() -> new IOException("The leader has no older anchor slot"));
            String state = Base64.getEncoder().encodeToString(read(new Part(SlotFiles.STATE, 0)));
            List<String> paths = server.queries()
                    .list(
                            DECODING_FILES,
                            row -> row.getString(1),
                            own.restart(),
                            own.confirmed(),
                            ofPeer.restart() - 1);
            requireAt(own);
            return Json.write(new Offer(own, state, paths));
        }
    }

    /** Answers a peer's {@link Part}. */
    byte[] part(byte[] request) throws IOException {
        return read(Json.read(request, Part.class));
    }

    private byte[] read(Part part) throws IOException {
        return server.queries()
                .single(
                        "SELECT pg_read_binary_file(?, ?, ?)",
                        row -> row.getBytes(1),
                        SlotFiles.checked(part.path),
                        part.offset,
                        PART_BYTES);
    }

    /**
     * Stages the leader's anchor, and returns the paths for {@link SlotFiles#install}. This node's anchor keeps all later files
     * meanwhile, so only decided and complete ones are needed. Fails if the leader has removed one, because its anchor has advanced.
     */
    List<String> fetch(NodeId leader, Anchor.Positions own, List<Timeline> timelines) throws IOException {
        Offer offer = Json.read(call(leader, PeerCalls.Kind.ANCHOR_OPEN, own), Offer.class);
        List<String> paths = new ArrayList<>(offer.paths);
        for (long at = Lsn.segmentStart(offer.positions.restart());
                at < Lsn.segmentStart(own.restart());
                at += Lsn.SEGMENT_BYTES) {
            paths.add("pg_wal/" + Lsn.fileName(timelineOf(at, timelines), at));
        }
        var files = new SlotFiles(server.files());
        for (String path : paths) {
            download(leader, path, files.staged(path));
        }
        DurableFile.write(files.staged(SlotFiles.STATE), Base64.getDecoder().decode(offer.state));
        return paths;
    }

    /** Throws {@link IOException} if this node's anchor was moved, replaced or invalidated. */
    void requireAt(Anchor.Positions expected) throws IOException {
        if (!anchor.positions().equals(Optional.of(expected))) {
            throw new IOException("The anchor slot has changed meanwhile");
        }
    }

    /** PostgreSQL reads a segment from the last timeline that has a part of it. */
    private static int timelineOf(long segmentStart, List<Timeline> timelines) {
        return timelines.reversed().stream()
                .filter(timeline -> Lsn.segmentStart(timeline.start()) <= segmentStart)
                .findFirst()
                .orElseGet(timelines::getFirst)
                .id();
    }

    private void download(NodeId leader, String path, Path target) throws IOException {
        try (OutputStream out = Files.newOutputStream(target)) {
            int received = PART_BYTES;
            for (long offset = 0; received == PART_BYTES; offset += received) {
                if (server.files().usableBytes() < FREE_BYTES_MIN) {
                    throw new IOException("The disk has too little space for the WAL that the slots need");
                }
                byte[] bytes = call(leader, PeerCalls.Kind.ANCHOR_READ, new Part(path, offset));
                out.write(bytes);
                received = bytes.length;
            }
        }
        DurableFile.force(target);
    }

    private byte[] call(NodeId leader, PeerCalls.Kind kind, Object request) throws IOException {
        CompletableFuture<byte[]> answer = peers.call(leader, kind, Json.write(request), CALL_MAX)
                .toCompletableFuture()
                .copy();
        lastCall = answer;
        if (isClosed) {
            throw new IOException(STOPPING);
        }
        return Blocking.await(answer, CALL_MAX, "The leader has not sent its anchor slot");
    }

    /** Makes the running {@link #fetch} and all later ones fail. Does not block. */
    void close() {
        isClosed = true;
        boolean _ = lastCall.completeExceptionally(new IOException(STOPPING));
    }
}
