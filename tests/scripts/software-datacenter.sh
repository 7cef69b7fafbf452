#!/usr/bin/env bash
# The template `datacenter` gets through its five events, and each of its three weakened settings fails for its own reason.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
cd "$scratch" || exit 1
expect_exit 0 "$orrery" new datacenter
expect_exit 0 "$orrery" check datacenter.yaml
expect_said '8 cells'
is_long 'an image with Pacemaker and libvirt' || exit 0

export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
build_images datacenter.yaml

# Runs a cell, and expects an exit status and a text in the report.
expect_cell() { # STATUS CELL TEXT
    expect_exit "$1" "$orrery" run datacenter.yaml --cell "$2"
    tr -s ' \n' ' ' <out | grep -qE "$3" || fail "$2 does not say '$3': $(<out)"
}

expect_cell 0 event=drain,weakened=nothing 'the migration of db from host1 to host2 took'
expect_cell 0 event=host-dies,weakened=nothing 'host1 was fenced by host2'
expect_cell 0 event=path-fails 'node1/san1 was down'
expect_cell 0 event=line-fails 'the line wan was down'
expect_cell 0 event=site-lost 'db failed over to its replica at [0-9.]+ s, and lost [0-9]+ acknowledged writes'
expect_cell 1 weakened=migration 'FAIL expected .\(db.holder == host2 and db.longest-gap < 1s'
expect_cell 5 weakened=volume 'writes lost [0-9]+ of'
expect_cell 5 weakened=replica 'the copy of db in standby has the value [0-9]+, whose add began at [0-9.]+ s, but lacks'
