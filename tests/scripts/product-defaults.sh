#!/usr/bin/env bash
# Tests each row that docs/reference/products.md calls followed, and fails if such a row has no test here.
# shellcheck disable=SC2016 # the backquotes are Markdown
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
page=docs/reference/products.md
world=$scratch/move.yaml

# Begins the tests of a row, which is named by its first setting.
row() { # SETTING SOURCE
    echo "$1" >>"$scratch/rows"
    current="$1 ($2)"
}

# The world has a guest that rewrites its memory faster than it can be sent.
cat >"$world" <<'END'
networks: {lan: 100Mbit/s}
nodes: {n1..n2: {memory: 1GiB, nics: [lan], disks: [1GiB]}}
vms: {db: {node: n1, memory: 16MiB, guest: {writers: [{pages: 12MiB, touch: 6000/s, order: sequential}]}}}
timeline: [{at: 1s, live-migrate: {vm: db, to: n2}, as: move}]
end: {when: move.end, then: 10s, at-most: 10min}
END
holds() { # POLICY CONDITION OPTION...
    "$orrery" run "$world" --set "policy=$1" --set "expect=['$2']" "${@:3}" >"$scratch/out" 2>&1 || fail "$current: $(<"$scratch/out")"
}
calm=(--set 'vms.db.guest.writers.0.touch=100/s')

# Checks lines of the world as it is with all its defaults.
resolves() { # SETTING LINE...
    local line
    "$orrery" check --resolved "$world" --set "$1" 2>&1 | tr -s ' \n' ' ' >"$scratch/resolved"
    for line in "${@:2}"; do
        grep -qF " $line " "$scratch/resolved" || fail "$current: with $1 there is no '$line'"
    done
}

# Names a test of another step, by a text that the test has.
is_tested_in() { # FILE TEXT
    grep -qF -- "$2" "$1" || fail "$current: $1 no longer has '$2'"
}

# ---- KubeVirt ----

row parallelOutboundMigrationsPerNode 'ParallelOutboundMigrationsPerNodeDefault in virt-config.go'
resolves policy=kubevirt 'max-outgoing: 2'
is_tested_in scenarios/regress/kubevirt-drains-all-at-once.yaml 'moved: 2'

row parallelMigrationsPerCluster 'ParallelMigrationsPerClusterDefault in virt-config.go'
cat >"$scratch/many.yaml" <<'END'
networks: {lan: 100Mbit/s}
policy: kubevirt
nodes: {n1..n7: {memory: 1GiB, nics: [lan]}}
vms: {a1..a6: {node: n1..n6, memory: 4MiB}}
timeline:
END
for i in 1 2 3 4 5 6; do
    echo "  - {at: 1s, live-migrate: {vm: a$i, to: n$((i + 1))}}" >>"$scratch/many.yaml"
    ((i >= 5)) || continue
    expect_exit 0 "$orrery" run "$scratch/many.yaml" --verbose
    [[ $(tr -s ' \n' ' ' <"$scratch/out" | grep -c "KubeVirt's 5 moves") == $((i - 5)) ]] || fail "$current: $i moves: $(<"$scratch/out")"
done

row bandwidthPerMigration "generateMigrationParams in live-migration-source.go, and postcopy_start in QEMU's migration.c"
holds kubevirt 'move.duration < 2s' "${calm[@]}"
holds '{like: kubevirt, bandwidth: 10Mbit/s}' 'move.duration > 13s and move.downtime < 100ms' "${calm[@]}"
holds '{like: kubevirt, bandwidth: 10Mbit/s, limit-per-gib: 1s, when-not-converging: post-copy}' 'move.post-copy.duration < 2s' "${calm[@]}"
holds '{like: kubevirt, bandwidth: 10Mbit/s, limit-per-gib: 15s, when-not-converging: switch}' 'move.downtime > 9s'

row completionTimeoutPerGiB 'MigrationCompletionTimeoutPerGiB in virt-config.go'
resolves policy=kubevirt 'limit-per-gib: 150s' 'limit-counts: decimal'
# A GiB is two GB. The time-out is the same in a scaled run, and for the migrations of a drain.
large=(--set nodes.n1..n2.memory=4GiB --set vms.db.memory=1GiB)
holds '{like: kubevirt, limit-per-gib: 2s, limit-counts: decimal}' 'move.outcome == failed and move.duration == 4s +- 20%' "${large[@]}"
holds '{like: kubevirt, limit-per-gib: 2s}' 'move.outcome == failed and move.duration == 2s +- 30%' "${large[@]}"
for order in 'live-migrate: {vm: db, to: n2}' 'drain: n1'; do
    "$orrery" run "$world" "${large[@]}" --scale 16 --set policy=kubevirt --set vms.db.memory=2GiB --set networks.lan=10Mbit/s \
        --set "timeline=[{at: 1s, $order, as: move, outcome: any}]" --json "$scratch/run.json" >"$scratch/out" 2>&1
    jq -e '.metrics["move.duration_ns"] / 1e9 | . >= 450 and . < 455' "$scratch/run.json" >/dev/null ||
        fail "$current: '$order' does not end after 450 s: $(<"$scratch/out")"
done
# So is the time-out of a migration that a cluster makes.
holds kubevirt 'move.outcome == failed and move.end > 455s and move.end < 465s' "${large[@]}" --scale 16 --set vms.db.memory=2GiB --set networks.lan=10Mbit/s \
    --set 'clusters={c: {nodes: n*}}' --set vms.db.cluster=c --set 'timeline=[{at: 5s, move-vm: db, as: move, outcome: any}]' \
    --set 'accept=[doubtful-estimate]'
is_tested_in scenarios/regress/kubevirt-time-out-counts-disks.yaml 'move.end == 301s'

row allowAutoConverge 'generateMigrationFlags and handleLegacyConvergence in live-migration-source.go'
holds '{like: kubevirt, limit-per-gib: 5s}' 'move.outcome == failed and db.node == n1'
holds '{like: kubevirt, limit-per-gib: 5s, when-not-converging: switch}' 'move.outcome == succeeded and move.downtime > 500ms'
holds '{like: kubevirt, when-not-converging: throttle}' 'move.outcome == succeeded and move.duration < 150s'

row allowPostCopy 'handleLegacyConvergence, and domainPausedFailedPostCopy in virt-handler'
post_copy='like: kubevirt, limit-per-gib: 5s, when-not-converging: post-copy'
broken() { # POLICY FAULT CONDITION
    holds "{$1}" "$3" --set "timeline=[{at: 1s, live-migrate: {vm: db, to: n2}, as: move}, {when: move.step == post-copy, delay: 100ms, fault: {$2}}]"
}
reset='connection: {from: n2, to: n1, port: 6600}, tcp-reset: true'
holds "{$post_copy}" 'move.outcome == succeeded and move.post-copy.duration > 0s'
broken "$post_copy" "$reset" 'move.outcome == failed and db.state == lost'
broken "$post_copy" 'link: n1/lan, down: true, for: 10s' 'move.outcome == succeeded'
broken "$post_copy" 'link: n1/lan, down: true, for: 1min' 'move.outcome == failed and db.state == lost'
broken "$post_copy, recovery-limit: 5min" "$reset" 'move.outcome == succeeded'

# ---- QEMU ----

row max-bandwidth 'MAX_THROTTLE and DEFAULT_MIGRATE_SET_DOWNTIME in options.c'
resolves policy=qemu 'rate-max: 1073741824bit/s' 'threshold: 300ms'
row throttle-trigger-threshold 'DEFAULT_MIGRATE_THROTTLE_TRIGGER_THRESHOLD and its neighbours in options.c'
resolves policy=qemu 'trigger: 50% throttle-first: 20% throttle-step: 10% throttle-max: 99%'
row announce-initial 'DEFAULT_MIGRATE_ANNOUNCE_INITIAL and its neighbours in options.c'
resolves policy=qemu 'announce: count: 5 spacing: 50ms step: 100ms spacing-max: 550ms'
row multifd 'the capabilities in options.c, which are all off'
resolves policy=qemu 'compress: 0'
! grep -q ' streams: ' "$scratch/resolved" || fail "$current: there are streams"
row avail-switchover-bandwidth 'migration_update_counters in migration.c'
resolves policy=qemu 'predict-by: continuous'
row postcopy-ram 'the capabilities in options.c, which are all off'
resolves policy=qemu 'when-not-converging: throttle post-copy-after: 0s'
row max-postcopy-bandwidth 'DEFAULT_MIGRATE_MAX_POSTCOPY_BANDWIDTH in options.c'
holds '{like: qemu, post-copy-after: 1ms, bandwidth: 10Mbit/s}' 'move.post-copy.duration < 2s' "${calm[@]}"
holds '{like: qemu, post-copy-after: 1ms, rate-final: 10Mbit/s}' 'move.post-copy.duration > 5s' "${calm[@]}"

# ---- Xen ----

row DEF_MAX_ITERS xc_domain_save.c
resolves policy=xen 'rounds: 29' 'sent-limit: 3'
row SPP_MAX_ITERATIONS simple_precopy_policy
resolves policy=xen-later 'rounds: 5' 'few-pages: 50'
row 'xl migrate -p' 'xl(1)'
holds xen 'db.node == n2 and db.state == running' "${calm[@]}"

# ---- Windows ----

row QuarantineDuration 'the example for Get-Cluster'
resolves 'clusters={lab: {nodes: n*, version: 2022}}' 'duration: 2h' 'strict-anti-affinity: false'
row MinimumNeverPreemptPriority 'the example for Get-Cluster'
is_tested_in tests/cluster/groups/test_rules.c 'a high priority preempts a low one'
row Suspend-ClusterNode 'its reference'
is_tested_in tests/data/powershell/Test-Cmdlets.ps1 "'Paused Completed hv2' { (Suspend-ClusterNode hv1 -Drain -Wait)"
row Move-ClusterVirtualMachineRole 'its reference'
is_tested_in tests/data/powershell/Test-Cmdlets.ps1 '(Move-ClusterVirtualMachineRole web hv2).OwnerNode'

row ReplicationInterval Msvm_ReplicationSettingData
resolves 'vms.copied={node: n1, memory: 1MiB, disks: [1MiB], replica: {to: n2}}' 'every: 5min' 'points: 0'
row MaximumActiveTransfers 'KB 2767928'
resolves nodes.n1..n2.version=2022 'max-transfers: 3'
is_tested_in scenarios/versions/resync.yaml resync
row EnableWriteOrderPreservationAcrossDisks Msvm_ReplicationSettingData
is_tested_in tests/data/plants.txt replica_cut_leaves_tail

cau='Cluster-Aware Updating advanced options and updating run profiles'
row StopAfter "$cau"
is_tested_in tests/cluster/orders/test_patch.c '"the window closes"'
row WarnAfter "$cau"
is_tested_in tests/data/powershell/Test-Parameters.ps1 '-WarnAfter 0:0:1'
is_tested_in tests/data/powershell/Test-PoolLife.ps1 '-PreUpdateScript ./pre.ps1 -PostUpdateScript ./post.ps1'
row RebootTimeoutMinutes "$cau"
is_tested_in tests/scripts/script-night.sh '-RebootTimeoutMinutes 1'
row NodeOrder "$cau"
is_tested_in tests/data/powershell/Test-Defaults.ps1 "Test-Step 'hv3 hv2 hv1'"
row MaxFailedNodes "$cau"
is_tested_in tests/cluster/orders/test_patch.c '"Windows lets a third of the nodes fail"'
row MaxRetriesPerNode "$cau"
is_tested_in tests/scripts/script-night.sh '-MaxRetriesPerNode 1'

grep '| Followed' $page | sed -E 's/^\| `?([^`|]*).*/\1/' | sort >"$scratch/followed"
sort "$scratch/rows" | diff "$scratch/followed" - >"$scratch/changes" || fail "the followed rows and their tests differ: $(<"$scratch/changes")"
