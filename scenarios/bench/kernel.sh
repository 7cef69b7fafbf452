#!/usr/bin/env bash
# The row kernel-loop of `orrery bench`: `orrery image` and `orrery run` of the template qemu, with a kernel that the cache has never seen.
# Debian's cloud kernel with all its modules stands for the rebuilt one. The last line has the CPU seconds and the run's hash.
#
# usage: kernel.sh ORRERY IMAGE-CACHE
set -eu -o pipefail
orrery=$1 cache=$(realpath "$2") template=${0%/*}/../templates/qemu.yaml
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

# A cache of its own has the root and the tools, and neither this kernel nor a saved boot.
export ORRERY_IMAGES=$scratch/cache ORRERY_OFFLINE=1
mkdir -p "$ORRERY_IMAGES"/{names,parts}
cp "$cache/orrery-cache" "$ORRERY_IMAGES/"
ln -s "$cache"/names/{debian,linux,modules}-* "$ORRERY_IMAGES/names/"
"$orrery" image "$template" &>"$scratch/report" || { cat "$scratch/report" >&2 && exit 1; }
tar -xf "$cache/names/linux-1-cloud/files.tar" -C "$scratch" --no-same-owner lib
kernel="images.host.kernel={from: '$cache/names/linux-1-cloud/linux', modules: '$scratch/lib/modules'}"

TIMEFORMAT='%U %S'
{ time {
    "$orrery" image "$template" --set "$kernel" &&
        "$orrery" run "$template" --set "$kernel" --cell mode=pre-copy
} >"$scratch/report" 2>&1; } 2>"$scratch/time" || { cat "$scratch/report" >&2 && exit 1; }
echo "$(awk '{ print $1 + $2 }' "$scratch/time") $(grep -om 1 'hash [0-9a-f]*' "$scratch/report")"
