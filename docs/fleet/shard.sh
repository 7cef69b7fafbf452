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

checksum() {
    [ ! -e "$file" ] || cksum <"$file"
}

# Until merge.sh has taken the shard's file, a job that starts again adds to it.
if [ -s "$file" ]; then
    earlier=$(sed -n 's/^ "shards": \([0-9]*\),$/\1/p' "$file")
    if [ "${earlier:-$shards}" != "$shards" ]; then
        echo "$0: $file is one of $earlier shards; run merge.sh before you change their number" >&2
        exit 2
    fi
    set -- "$@" --resume "$file"
elif [ -e "$results/campaign.json" ]; then
    set -- "$@" --resume "$results/campaign.json"
fi

before=$(checksum)
orrery fuzz --shard "$shard/$shards" --json "$file" --artifacts "$results/findings" "$@" &
search=$!
# A scheduler may signal only this script, and ends the job with it. So the script passes the signal
# on, and waits until the search has saved its plans.
trap 'kill -TERM "$search" 2>/dev/null || true' TERM INT
status=0
wait "$search" || status=$?
while kill -0 "$search" 2>/dev/null; do
    wait "$search" || true
done

# A finding is a result, which merge.sh reports. The job fails only if it does not finish, so
# that a scheduler does not run the same plans again.
if [ "$status" -gt 128 ] || [ "$(checksum)" = "$before" ] || grep -q '^ "unfinished": true' "$file"; then
    exit $((status > 0 ? status : 1))
fi
