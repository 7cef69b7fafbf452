#!/usr/bin/env bash
# Follows the example of the guide to QEMU, in which a real QEMU with KVM migrates under faults.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
# shellcheck source=tests/lib/tools/tutorial.sh
. tests/lib/tools/tutorial.sh
[[ -n $orrery ]] || skip 'there is no program'

export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
follow_tutorial ../guides/testing/qemu.md
expect_files migration.html twice.orr 'findings/*/plan.yaml'
grep -q '"lead">The last of .*migrations of guest, this one from host1 to host2, took' migration.html || fail 'the report does not begin with the migration'
