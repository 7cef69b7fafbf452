#!/usr/bin/env bash
# What others measured comes out here, too: the scenarios of scenarios/validation/ expect published values within their tolerances.
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
expect_exit 0 "$orrery" test scenarios/validation/*.yaml
grep -q '^54 passed, 0 failed' "$scratch/out" || fail "not 54 runs: $(tail -n 1 "$scratch/out")"
expect_exit 0 "$orrery" test scenarios/validation/fast
grep -q '^13 passed, 0 failed' "$scratch/out" || fail "not 13 runs: $(tail -n 1 "$scratch/out")"
# A tolerance that nothing could miss would prove nothing: with other rules, or without what was missing, the same guests come out of it.
expect_exit 1 "$orrery" run scenarios/validation/clark-2005-specweb.yaml --set policy=hyper-v
expect_exit 1 "$orrery" run scenarios/validation/clark-2005-muncher.yaml --set policy=xen
expect_exit 1 "$orrery" run scenarios/validation/clark-2005-quake.yaml --set nodes.node1..node2.migration.switch-over=0s
# What was compared is inside what the report calls compared (report/caveats/report_validated.h M2), and what was not is not.
for file in clark-2005-muncher clark-2005-quake clark-2005-specweb; do
    expect_exit 0 "$orrery" run "scenarios/validation/$file.yaml"
    expect_said 'model   migrations like this were compared'
done
"$orrery" run scenarios/validation/clark-2005-quake.yaml --set vms.quake.memory=9GiB --set nodes.node1..node2.memory=16GiB --until 20s >"$scratch/out" 2>&1
expect_said 'covers RAM of a VM: 9.00 GiB'
expect_exit 0 "$PYTHON" -B bench/qemu/validate.py --orrery "$orrery"
expect_exit 0 "$PYTHON" -B bench/qemu/validate.py --orrery "$orrery" --kvm
for cell in alone:100Mbit loss:loss-1 outage:outage-10s traffic:one-stream; do
    expect_exit 0 "$orrery" run "scenarios/validation/qemu/${cell%:*}.yaml" --cell "case=${cell#*:}"
    expect_said 'model   migrations like this were compared'
done
for beyond in 'loss loss: 2%' 'outage gone: 11s' 'traffic streams: 3'; do
    expect_exit 0 "$orrery" run "scenarios/validation/qemu/${beyond%% *}.yaml" --cell case=more \
        --set "vary=[{case: more, ${beyond#* }}]"
    expect_said 'no measurement covers'
done
expect_exit 0 "$orrery" run scenarios/validation/shared-link.yaml --set vms.vm.memory=128MiB
expect_said 'no measurement covers other traffic'
expect_exit 0 "$orrery" run scenarios/validation/busy-host.yaml --set vms.vm.memory=128MiB
expect_said 'no measurement covers guests on'
expect_exit 1 "$orrery" run scenarios/validation/kubevirt-2026-idle.yaml --cell threshold=300ms --set policy.predict-by=last
