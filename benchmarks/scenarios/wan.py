"""Simulates a wide-area network between network namespaces: delays every packet by half of the round trip.

Usage: wan.py REGIONS.csv NAMESPACE-PREFIX REGION...    (root; region I is namespace PREFIX-I, address 10.98.0.I)

A TUN device in every namespace passes the packets to this process, which delays and forwards them. So the delay affects TCP too: handshakes,
windows and acknowledgements take as long as between regions. Linux has the queueing discipline netem for this, but not every kernel includes
it. Prints "ready" when the network is up.
"""

import csv
import fcntl
import heapq
import itertools
import os
import selectors
import struct
import subprocess
import sys
import time
from collections.abc import Mapping, Sequence

TUNSETIFF = 0x400454CA
IFF_TUN_NO_PI = 0x1001
# Maximum number of packets in transit. Further packets are dropped, as in a real network.
PACKETS_MAX = 100_000


def open_device(name: str, address: str) -> int:
    """Creates a TUN device in the namespace. The returned file stays valid after this process has left the namespace."""
    with open(f"/run/netns/{name}") as namespace:
        os.setns(namespace, os.CLONE_NEWNET)
    device = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", b"wan", IFF_TUN_NO_PI))
    for command in (
        ["ip", "link", "set", "lo", "up"],
        ["ip", "addr", "add", f"{address}/24", "dev", "wan"],
        ["ip", "link", "set", "wan", "mtu", "1500", "txqueuelen", "10000", "up"],
    ):
        subprocess.run(command, check=True)
    return device


def delays(file: str, regions: Sequence[str]) -> dict[tuple[int, int], float]:
    """Returns the one-way delay in seconds for each pair of regions, which are given by their positions in the list."""
    known = {}
    with open(file, newline="") as text:
        for row in csv.DictReader(text):
            for pair in itertools.permutations((row["from"], row["to"])):
                known[pair] = float(row["round_trip_ms"]) / 2000
    pairs = itertools.permutations(range(len(regions)), 2)
    return {(a, b): known[regions[a], regions[b]] for a, b in pairs}


def carry(devices: Sequence[int], delay: Mapping[tuple[int, int], float]) -> None:
    """Forwards packets until the process is ended."""
    selector = selectors.DefaultSelector()
    for place, device in enumerate(devices):
        selector.register(device, selectors.EVENT_READ, place)
    under_way: list[tuple[float, int, int, bytes]] = []
    order = itertools.count()
    while True:
        wait = max(0.0, under_way[0][0] - time.monotonic()) if under_way else None
        for key, _ in selector.select(wait):
            while packet := read(key.fd):
                # Version 4 only; the last byte of the destination is the region's number.
                target = packet[19] - 1
                if packet[0] >> 4 == 4 and (key.data, target) in delay and len(under_way) < PACKETS_MAX:
                    due = time.monotonic() + delay[key.data, target]
                    heapq.heappush(under_way, (due, next(order), devices[target], packet))
        now = time.monotonic()
        while under_way and under_way[0][0] <= now:
            _, _, device, packet = heapq.heappop(under_way)
            try:
                os.write(device, packet)
            except BlockingIOError:
                pass  # The receiver's queue is full: lost.


def read(device: int) -> bytes | None:
    """The next packet, if one waits."""
    try:
        return os.read(device, 65536)
    except BlockingIOError:
        return None


def main() -> None:
    file, prefix, *regions = sys.argv[1:]
    delay = delays(file, regions)
    devices = [open_device(f"{prefix}-{number}", f"10.98.0.{number}") for number in range(1, len(regions) + 1)]
    print("ready", flush=True)
    carry(devices, delay)


if __name__ == "__main__":
    main()
