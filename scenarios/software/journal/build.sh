#!/usr/bin/env bash
# Builds the image of compose.yml as server.tar, without Docker. It needs umoci, and what ../go-sdk.sh says.
set -eu
cd "$(dirname "$0")"
# shellcheck source=scenarios/software/go-sdk.sh
. ../go-sdk.sh

go build -trimpath -o "$work/tree/bin/journal" journal.go
umoci init --layout "$work/layout"
umoci new --image "$work/layout:1"
umoci insert --rootless --image "$work/layout:1" "$work/tree" /
umoci config --image "$work/layout:1" --config.entrypoint /bin/journal
tar -C "$work/layout" -cf server.tar .
