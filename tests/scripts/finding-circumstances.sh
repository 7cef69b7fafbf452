#!/usr/bin/env bash
# Two bugs with one cause are two findings if they crash at different sites, or if only one follows a failed sync.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
has_program jq || exit 0

export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
cd "$scratch" && mkdir root || exit 1

cat >writer.c <<'END'
#include <errno.h>
#include <fcntl.h>
#include <unistd.h>
static volatile int *volatile counts;
int main(void)
{
    for (int log = open("/data/ticks", O_WRONLY | O_CREAT | O_APPEND, 0644);; usleep(100000)) {
        if (write(log, "x", 1) == 1 && fdatasync(log) == 0) continue;
        if (errno == ENOSPC) counts[0]++;
        else counts[1]++;
    }
}
END
cc -static -o root/writer writer.c || skip 'no static program can be built'
cat >root/store <<'END'
[ "$1" = serve ] || { touch log && sync && exec nc -ll -p 9 -e sh /store serve; }
while read -r verb value; do
    case $verb in
    echo) echo "$value" ;;
    list) cat log ;;
    *) echo "$value" >>log; [ -e /tmp/lazy ] || sync -d log; echo OK ;;
    esac
done
END
cat >world.yaml <<'END'
networks: {lan: 1Gbit/s}
nodes: {node1..node2: {memory: 1GiB, nics: [lan], disks: [2GiB]}}
images: {plain: {folder: root}}
vms:
  db: {node: node1, memory: 96MiB, nics: [lan], disks: [64MiB], guest: {image: plain, services: {store: {run: exec sh /store, ready: 'netstat -ltn | grep -q :9'}}}}
  client: {node: node2, memory: 96MiB, nics: [lan], guest: {image: plain}}
timeline:
  - when: db.ready and client.ready
    as: w
    workload: {vm: client, servers: db, for: 2s, every: 200ms, timeout: 500ms, checkup-timeout: 10s, open: 'nc {server} 9', add: 'add {value}', list: list}
end: {when: w.end, at-most: 2min}
expect: [w.lost == 0]
END
build_images world.yaml

# ---- crashes ----

printf '%s\n' 'extends: world.yaml' 'vms: {db: {guest: {services: {writer: /writer}}}}' 'expect: null' \
    'accept: [wrong-answers/w/lost]' >crashes.yaml
expect_exit 5 "$orrery" fuzz crashes.yaml --jobs 1 --no-shrink --faults disk --runs 6 --json crashes.json --write-baseline known.json
expect_said '(SIGSEGV) in writer+0x'
expect_exit 5 "$orrery" merge crashes.json --json merged.json
for file in crashes.json merged.json; do
    sites=$(jq -r '.scenarios[0].findings[] | select(.crash) | .circumstance' $file | sort -u)
    [[ $(grep -c '^in writer+0x' <<<"$sites") == 2 ]] || fail "$file does not have two sites: $sites"
done

# A baseline outlasts the next build, in which the sites have moved.
! grep -q 'writer+' known.json || fail "the baseline has a site: $(<known.json)"
grep -q '"function": "main"' known.json || fail "the baseline lacks the function: $(<known.json)"
expect_exit 0 "$orrery" merge crashes.json --baseline known.json

# A resumed search says that its counts are not the totals.
expect_exit 0 "$orrery" fuzz crashes.yaml --jobs 1 --no-shrink --faults disk --runs 2 --resume crashes.json --baseline known.json
expect_said 'leave out the resumed plans'

# A SIGSEGV fails the run although the runtime catches it, and although the disk is faulty. A mere panic does not.
end_with() { # STATUS LINE
    printf '%s\n' 'extends: world.yaml' 'expect: null' 'accept: [wrong-answers/w/lost]' \
        "vms: {db: {guest: {services: {ender: \"while echo x >>ticks; do sleep 0.2; done; echo '$2'; exit 2\"}}}}" \
        'timeline: [{when: w.start, fault: {machine: db, call-fails: true, calls: write, error: ENOSPC, for: 500ms}}]' >ends.yaml
    expect_exit "$1" "$orrery" run ends.yaml
}
end_with 5 '[signal SIGSEGV: segmentation violation code=0x1 addr=0x0 pc=0x4f2]'
expect_said 'died of SIGSEGV'
end_with 0 'panic: cannot write'

# A search says that a spared service keeps faults from the other services of its VM.
expect_exit 0 "$orrery" fuzz world.yaml --jobs 1 --runs 1 --faults network --set 'vms.db.guest.services.viewer={run: sleep 99, spared: true}'
expect_said 'was aimed at db, because one of its services is'

# ---- lost files ----

lose() { # NAME ITEM
    sed "/^end:/i\\  - {when: w.start, delay: 500ms, $2}\n  - {when: w.start, delay: 1500ms, fault: {machine: node1, crash: true, for: 1s}}" \
        world.yaml >"$1.yaml"
    expect_exit 1 "$orrery" fuzz "$1.yaml" --jobs 1 --no-shrink --runs 1 --json "$1.json"
    jq -r '.scenarios[0].findings[0] | "\(.cause), \(.circumstance)"' "$1.json" >found
}
lose lazy 'exec: {vm: db, run: touch /tmp/lazy}'
[[ $(<found) == 'unsynced /data/log, null' ]] || fail "without a sync, the finding is: $(<found)"
lose failed 'fault: {machine: db, call-fails: true, calls: sync, error: EIO, for: 1s}'
[[ $(<found) == 'unsynced /data/log, after a failed sync' ]] || fail "after a failed sync, the finding is: $(<found)"
expect_said 'a sync of the file had failed at'
