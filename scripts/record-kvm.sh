#!/usr/bin/env bash
# Records the template `kvm` anew for scenarios/recordings. It builds the template's image if that is not cached.
#
# usage: scripts/record-kvm.sh
#
# The runs take place in an empty folder, so that the recordings hold only relative paths.
# tests/viz/views/test_shipped.c checks that.
set -eu
cd "${BASH_SOURCE[0]%/*}/.."
orrery=$PWD/${B:-build}/orrery recordings=$PWD/scenarios/recordings
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

cd "$scratch"
"$orrery" new kvm
"$orrery" image kvm.yaml
"$orrery" run kvm.yaml --cell mode=pre-copy --record kvm.orr --record-pages guest
"$orrery" run kvm.yaml --cell mode=post-copy --record kvm-post-copy.orr --record-pages guest
cp kvm.orr kvm-post-copy.orr "$recordings"
