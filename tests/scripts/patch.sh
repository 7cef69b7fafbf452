#!/usr/bin/env bash
# Tests the action `patch` in a scaled run, with a node outside the cluster, and when cut short.
. "${0%/*}/../lib/tools/script-test.sh"
shipped=$root/scenarios/cluster/patch.yaml

expect_exit 0 "$orrery" run "$shipped" --scale 2 --set 'accept=[doubtful-estimate]'
expect_said '4 nodes were patched with 6 migrations'

expect_exit 2 "$orrery" check "$shipped" --set 'nodes.spare={memory: 1GiB, nics: [lan]}' \
    --set 'timeline=[{at: 1s, patch: {cluster: office, nodes: [spare]}, as: night}]'
expect_said "'spare' is not a node of 'office'"

# A move that is under way at the end belongs to the patch, and has not failed.
cat >"$scratch/cut.yaml" <<'END'
networks: {lan: 1Gbit/s}
nodes: {hv1..hv3: {memory: 1GiB, nics: [lan]}}
clusters: {prod: {nodes: hv*, version: 2019}}
vms: {web: {cluster: prod, node: hv1, memory: 16MiB}}
timeline: [{at: 1s, patch: {cluster: prod, nodes: [hv1], reboot: 10s}}]
end: {at: 16s}
expect: [web.node != hv1 and hv1.state == running]
END
expect_exit 4 "$orrery" run "$scratch/cut.yaml"
! grep -q 'tried to move' "$scratch/out" || fail 'a refill is told as a failed order'
