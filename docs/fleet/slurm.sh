#!/bin/sh
# Submits a campaign as a Slurm job array, one core for each shard, and a job that merges the
# results. Prints the id of that job. Settings for sbatch go into its variables, such as
# SBATCH_PARTITION and SBATCH_TIMELIMIT.
set -eu
if [ $# -lt 3 ]; then
    echo "usage: $0 RESULTS SHARDS PATH... [OPTION of orrery fuzz...]" >&2
    exit 2
fi
here=$(dirname "$0")

mkdir -p "$1"
array=$(sbatch --parsable --job-name orrery-fuzz --array "1-$2" --requeue --open-mode append \
    --output "$1/shard-%a.log" "$here/shard.sh" "$@" --jobs 1)
sbatch --parsable --job-name orrery-merge --dependency "afterany:${array%%;*}" \
    --output "$1/merge.log" "$here/merge.sh" "$1"
