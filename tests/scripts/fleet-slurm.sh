#!/usr/bin/env bash
# Tests docs/fleet/slurm.sh on a real Slurm of one node in the scratch folder. Slurm runs in its own
# namespaces, so loopback is its only network and no daemon outlives the test.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
export PATH=${orrery%/*}:$PATH:/usr/sbin
for program in munged slurmctld slurmd sbatch ip; do
    type -P $program >/dev/null || skip "$program is not there"
done
if [[ ${1:-} != --isolated ]]; then
    isolate=(unshare --net --uts --pid --mount-proc --kill-child)
    "${isolate[@]}" true 2>/dev/null || skip 'making namespaces needs root'
    TMPDIR=$scratch "${isolate[@]}" "$root/tests/scripts/fleet-slurm.sh" --isolated || fail "the test in the namespaces ended with $?"
    exit
fi

cd "$scratch" || exit 1
hostname localhost
ip link set lo up
# Slurm's name lookups find nothing while 127.0.0.1 is the only address.
ip address add 127.0.0.2/8 dev lo
unset SHARD "${!SLURM_@}" "${!SBATCH_@}"
export SLURM_CONF=$scratch/slurm.conf
cat >slurm.conf <<CONF
ClusterName=test
SlurmctldHost=localhost(127.0.0.1)
AuthInfo=socket=$scratch/munge.socket,cred_expire=10
StateSaveLocation=$scratch/state
SlurmdSpoolDir=$scratch/spool
SlurmctldPidFile=$scratch/slurmctld.pid
SlurmdPidFile=$scratch/slurmd.pid
MailProg=/bin/true
ProctrackType=proctrack/linuxproc
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SchedulerParameters=batch_sched_delay=0,sched_interval=1
SlurmdParameters=config_overrides
NodeName=localhost NodeAddr=127.0.0.1 CPUs=2
PartitionName=all Nodes=localhost Default=YES
CONF
mkdir state spool
mungekey --create --keyfile munge.key
expect_exit 0 munged --force --key-file "$scratch/munge.key" --socket "$scratch/munge.socket" \
    --pid-file "$scratch/munge.pid" --log-file "$scratch/munge.log" --seed-file "$scratch/munge.seed"
slurmctld -D >slurmctld.log 2>&1 &
slurmd -D >slurmd.log 2>&1 &

await() { # PATTERN COMMAND...
    local deadline=$((SECONDS + 120))
    until "${@:2}" 2>&1 | grep -qE "$1"; do
        if [[ $SECONDS -ge $deadline ]]; then
            fail "${*:2} never says $1: $(tail -n 5 slurm*.log)"
            exit 1
        fi
        sleep 0.5
    done
}

await idle sinfo
expect_exit 0 "$root/docs/fleet/slurm.sh" results 3 "$root/tests/search/fleet/world.yaml" --runs 9 --no-shrink
merge=$(<out)
await 'JobState=(COMPLETED|FAILED)' scontrol show job "$merge"
expect_exit 0 scontrol show job "$merge"
expect_said 'ExitCode=1:0'
[[ $(squeue --noheader --array --states completed | wc -l) -eq 3 ]] || fail 'not all shards completed'
[[ $(jq '[.scenarios[].plans] | add' results/campaign.json) == 9 ]] || fail "$(cat results/*.log)"
grep -q 'ping.lost == 0' results/merge.log || fail 'the merge does not report the finding'

# Of two long shards, one is requeued and goes on from its file. Then both are cancelled.
plans_of() { # SHARD
    jq '.scenarios[0].plans' "long/shard-$1.json"
}
has_more_than() { # PLANS SHARD
    (($(plans_of "$2") > $1)) && echo yes
}
expect_exit 0 "$root/docs/fleet/slurm.sh" long 2 "$root/tests/search/fleet/world.yaml" --oracles-only --faults clock --for 1h
merge=$(<out)
await yes has_more_than 0 1
await yes has_more_than 0 2
array=$(squeue --noheader --name orrery-fuzz --format %F | sort -u)
expect_exit 0 scancel "${array}_2"
expect_exit 0 scontrol requeue "${array}_1"
await 'JobState=PENDING' scontrol show job "${array}_1"
[[ $(jq .status long/shard-1.json) == 143 ]] || fail "the requeued shard has not saved its last plans: $(<long/shard-1.log)"
saved=$(plans_of 1)
expect_exit 0 scontrol update "JobId=${array}_1" StartTime=now
await '^4$' jq .status long/shard-1.json
(($(plans_of 1) >= saved)) || fail "the requeued shard has $(plans_of 1) of its $saved plans"
await yes has_more_than "$saved" 1
expect_exit 0 scancel "${array}_1"
await 'JobState=(COMPLETED|FAILED)' scontrol show job "$merge"
expect_exit 0 scontrol show job "$merge"
expect_said 'ExitCode=4:0'
[[ $(grep -c 'the shard [12]/2 was not judged' long/merge.log) == 2 ]] || fail "$(<long/merge.log)"
jq -es '.[0].scenarios[0] as $all | $all.findings == [] and $all.plans == ([.[1:][].scenarios[0].plans] | add)' \
    long/campaign.json long/merged/shard-[12].json >/dev/null || fail "the campaign lacks plans, or has a finding: $(<long/merge.log)"
