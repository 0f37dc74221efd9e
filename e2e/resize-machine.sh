#!/usr/bin/env bash
# Gives a machine of a test cluster the allocatable CPU and memory of another machine type, so that scheduler and kubelet admit the same pods.
# The machine is a privileged Docker container of that name, which restarts a kubelet that has ended. It gets no more real CPU or memory.
# Usage: e2e/resize-machine.sh MACHINE [MILLICORES MEBIBYTES]     without a size, the machine gets its own again
set -euo pipefail

[[ $# == 1 || ($# == 3 && $2$3 =~ ^[0-9]+$) ]] || { sed -n '2,4s/^# //p' "${BASH_SOURCE[0]}" >&2 && exit 2; }

docker exec --interactive "$1" bash -euo pipefail -s -- "${@:2}" <<'SCRIPT'
kubelet=$(pgrep --exact --oldest kubelet)
config=$(tr '\0' '\n' <"/proc/$kubelet/cmdline" | sed -n 's/^--config=//p')
nodes=/sys/devices/system/node cpus=/sys/devices/system/cpu

sed -i '/^kubeReserved:/d' "$config"
for folder in $nodes $cpus; do
  ! mountpoint -q $folder || umount $folder
done

if [ $# -gt 0 ]; then
  count=$((($1 + 999) / 1000))
  spare_kib=$(($(awk '/^MemTotal:/ { print $2 }' /proc/meminfo) - $2 * 1024))
  [ "$spare_kib" -ge 0 ] || { echo "resize-machine.sh: this host has less than $2 MiB of memory" >&2 && exit 1; }
  # Without NUMA nodes, the kubelet counts these folders. Pods have a /sys of their own.
  mount -t tmpfs none $nodes
  mount -t tmpfs none $cpus
  seq -f "$cpus/cpu%g" 0 $((count - 1)) | xargs mkdir
  echo "0-$((count - 1))" >$cpus/online
  echo "kubeReserved: {cpu: $((count * 1000 - $1))m, memory: ${spare_kib}Ki}" >>"$config"
fi
kill "$kubelet"
SCRIPT
