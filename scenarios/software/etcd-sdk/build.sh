#!/usr/bin/env bash
# Builds the commands of ../etcd-sdk.yaml into built/. ../go-sdk.sh says what it needs.
set -eu
cd "$(dirname "$0")"
# shellcheck source=scenarios/software/go-sdk.sh
. ../go-sdk.sh

go build -trimpath -o built/helper_setup kv.go
for command in parallel_driver_put anytime_read eventually_write finally_compare; do
    ln -sf helper_setup built/$command
done
