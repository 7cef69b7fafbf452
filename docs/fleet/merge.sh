#!/bin/sh
# Adds the shards to the campaign so far, and exits with the status of the whole campaign.
#
# usage: merge.sh RESULTS
set -u
results=$1
campaign=$results/campaign.json

checksum() {
    [ ! -e "$campaign" ] || cksum <"$campaign"
}

set -- "$results"/shard-*.json
before=$(checksum)
orrery merge ${before:+"$campaign"} "$@" --json "$campaign" --junit "$results/campaign.xml" \
    --html "$results/campaign.html"
status=$?

# Once the campaign has the shards, they make room for the next ones. They stay in `merged` until
# then, because the merge leaves out a file that is damaged.
if [ "$(checksum)" != "$before" ]; then
    mkdir -p "$results/merged" && mv -f "$@" "$results/merged" || exit 2
fi
exit $status
