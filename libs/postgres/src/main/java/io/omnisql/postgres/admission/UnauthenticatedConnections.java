package io.omnisql.postgres.admission;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;

/**
 * The connections of a port whose clients have not authenticated yet. Their limit is separate from that of authenticated connections, and
 * new connections are never refused: at the limit, a new connection displaces the oldest connection of the network that has the most. A
 * client that authenticates at once is therefore served while others hold idle connections, even from the same address. Thread-safe.
 */
public final class UnauthenticatedConnections {
    private final int connectionsMax;
    private final LinkedHashMap<ClientNetwork, LinkedHashSet<Place>> byNetwork = new LinkedHashMap<>();
    private int size;

    /** @param connectionsMax number of connections at once; at least 1 */
    public UnauthenticatedConnections(int connectionsMax) {
        if (connectionsMax < 1) {
            throw new IllegalArgumentException("connectionsMax must be positive: " + connectionsMax);
        }
        this.connectionsMax = connectionsMax;
    }

    /** Gives a new connection a place. If another one needs it, {@code disconnect} runs once, on any thread, and must not block. */
    public Place add(ClientNetwork client, Runnable disconnect) {
        var place = new Place(client, disconnect);
        Place displaced = null;
        synchronized (this) {
            if (size >= connectionsMax) {
                displaced = oldestOfLargest();
                remove(displaced);
            }
            byNetwork.computeIfAbsent(client, ignored -> new LinkedHashSet<>()).add(place);
            size++;
        }
        if (displaced != null) {
            displaced.disconnect.run();
        }
        return place;
    }

    /** Connections that hold a place now. */
    public synchronized int size() {
        return size;
    }

    private Place oldestOfLargest() {
        LinkedHashSet<Place> largest = byNetwork.sequencedValues().getFirst();
        for (LinkedHashSet<Place> places : byNetwork.values()) {
            if (places.size() > largest.size()) {
                largest = places;
            }
        }
        return largest.getFirst();
    }

    private synchronized boolean remove(Place place) {
        LinkedHashSet<Place> places = byNetwork.get(place.client);
        if (places == null || !places.remove(place)) {
            return false;
        }
        if (places.isEmpty()) {
            byNetwork.remove(place.client);
        }
        size--;
        return true;
    }

    /** The place of one connection. */
    public final class Place {
        private final ClientNetwork client;
        private final Runnable disconnect;

        private Place(ClientNetwork client, Runnable disconnect) {
            this.client = client;
            this.disconnect = disconnect;
        }

        /** Gives the place back after the login or the close. Returns whether the connection still held it. May be repeated. */
        public boolean leave() {
            return remove(this);
        }
    }
}
