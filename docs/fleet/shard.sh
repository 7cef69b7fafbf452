#!/bin/sh
# Runs one shard of a campaign, as a job of GNU parallel, Slurm or Kubernetes.
#
# usage: shard.sh RESULTS SHARDS PATH... [OPTION of orrery fuzz...]
set -eu
results=$1 shards=$2
shift 2
# Kubernetes counts from 0, the others from 1.
shard=${SHARD:-${SLURM_ARRAY_TASK_ID:-$((${JOB_COMPLETION_INDEX:?or SHARD must be set} + 1))}}
file=$results/shard-$shard.json
mkdir -p "$results"

is_unfinished() {
    grep -qs '^ "unfinished": true' "$file"
}

# A job that was killed goes on from what it has saved.
if is_unfinished; then
    set -- "$@" --resume "$file"
else
    rm -f "$file"
    if [ -e "$results/campaign.json" ]; then
        set -- "$@" --resume "$results/campaign.json"
    fi
fi

# A finding is a result, which merge.sh reports. The job fails only if it does not finish, so
# that a scheduler does not run the same plans again.
orrery fuzz --shard "$shard/$shards" --json "$file" --artifacts "$results/findings" "$@" ||
    { [ -s "$file" ] && ! is_unfinished; }
