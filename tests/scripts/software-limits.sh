#!/usr/bin/env bash
# A test of a server gets a caveat if its fault missed or its damage was not read, and none if it is right.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
# shellcheck source=tests/lib/tools/guest-caveats.sh
. tests/lib/tools/guest-caveats.sh
[[ -n $orrery ]] || skip 'there is no program'
export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
cd "$scratch" && mkdir -p root/www/cgi-bin || exit 1

# The store syncs before it answers, and lists its values from memory.
cat >root/www/cgi-bin/s <<'END'
#!/bin/sh
if [ "$QUERY_STRING" = list ]; then
    printf '\r\n' && cat /run/values
elif echo "$QUERY_STRING" >>/data/values && sync /data/values; then
    echo "$QUERY_STRING" >>/run/values && printf '\r\nok\n'
else
    printf 'Status: 500 Failed\r\n\r\n'
fi
END
chmod +x root/www/cgi-bin/s
cat >world.yaml <<'END'
networks: {lan: 1Gbit/s}
nodes: {node1..node3: {memory: 1GiB, nics: [lan], disks: [4GiB]}}
images: {box: {folder: root}}
vms:
  db:
    node: node1
    starts-with-node: true
    memory: 128MiB
    nics: [lan]
    disks: [1GiB]
    guest:
      image: box
      services:
        store:
          setup: touch /data/values
          run: "test ! -e /run/slow || sleep 9; cp /data/values /run; exec httpd -f -h /www"
          ready: wget -qO- http://localhost/cgi-bin/s?list
        other: until test -e /run/crash; do sleep 1; done; kill -ABRT 0
  client: {node: node2, starts-with-node: true, memory: 128MiB, nics: [lan], guest: {image: box}}
end: {after-last: 1s, at-most: 7min}
END
build_images world.yaml

# In the items, "@" stands for a delay after the start of the workload.
write_case() { # ITEMS EXPECTATIONS
    cat >it.yaml <<END
extends: world.yaml
timeline: [{when: db.ready and client.ready, as: w, workload: {vm: client, servers: db, every: 400ms, for: 3s,
  add: "wget -qO- http://db/cgi-bin/s?{value}", list: "wget -qO- http://db/cgi-bin/s?list"}}, ${1//@/when: w.start, delay: }]
expect: [$2]
END
}
lost='w.lost == 0' gap='w.longest-gap < 5s'
cut='as: f, fault: {machine: node1, crash: true, for: 1s}'
kill='fault: {machine: db, kill: true}'
fails='@500ms, fault: {machine: db, call-fails: true, for: 500ms, calls'

while IFS='|' read -r caveats items expectations setting; do
    write_case "$items" "$expectations"
    status=0
    [[ $caveats != missing-input/* ]] || status=4
    expect_exit $status "$orrery" run it.yaml --json run.json ${setting:+--set "$setting"}
    expect_all_caveats "$caveats" "$items"
done <<END
|{@500ms, $cut}|$lost, $gap
|{@4s, $cut}|$lost
|{@500ms, fault: {machine: db, kill: true, for: 4s}}|$lost
|{@500ms, shut-down: {machine: node1, for: 1s}}|$gap
unexposed/f|{@1s, ${cut/node1/node3}}|$lost, db.ready
unexposed/f|{@1s, ${cut/node1/node3}}|$lost|vms.idle={node: node3, starts-with-node: true, memory: 128MiB, nics: [lan], guest: {image: box}}
unexposed/f|{@1s, ${cut/node1/node2}}|$lost
unexposed/f|{@0s, $cut}|$lost
unexposed/f|{@1min, $cut}|$lost
unexposed/f|{when: w.end, as: f, $kill}|$lost
unexposed/f|{@4s, as: f, $kill}|$lost, $gap
unexposed/f|{when: db.ready, as: f, $kill}|$gap|timeline.w.delay=2s
unexposed/f|{@4s, as: f, live-migrate: {vm: client, to: node3}}|$gap
unexposed/f|{@500ms, as: f, fault: {machine: db, pause: true, for: 1s}}|$gap|timeline.w.workload.every=2s
unexposed/f|{@500ms, as: f, fault: {link: node1/lan, down: true, for: 1s}}|$lost|vms.client.node=node1
|{@500ms, fault: {disk: node1/disk1, write-errors: 100%, for: 500ms}}, {@4s, $cut}|$lost
disk-errors/db disk-stall/db skipped-checkup/w unread-damage/db|{@500ms, fault: {disk: node1/disk1, write-errors: 100%}}|$lost
untested-limit/w|{@2500ms, fault: {machine: db, kill: true, for: 9s}}|$gap
missing-input/db/ready|{@1s, as: f, $kill}|{within: 2s, after: f.start, holds: db.ready}
unread-damage/db|{$fails: write}}|$lost
|{$fails: write}}, {@4s, $kill}|$lost
unread-damage/db|{$fails: write}}, {@4s, fault: {machine: db, service: other, kill: true}}|$lost
unread-damage/db|{$fails: sync}}, {@4s, $kill}|$lost
|{$fails: sync}}, {@4s, $cut}|$lost
unread-damage/db|{@1s, fault: {machine: db, truncate: "*/values"}}|$lost
outage/db|{@0s, exec: {vm: db, run: touch /run/slow}}, {@2s, $kill}|$lost
outage/db|{when: w.end, fault: {machine: db, pause: true}}|db.ready
END

# A fault that found nothing to act on is not told as if it had acted.
write_case "{at: 0s, as: early, $kill}, {@1s, as: flip, fault: {machine: db, damage: '*.wal'}}" "$lost"
expect_exit 0 "$orrery" run it.yaml
expect_said 'early hit no process on db'
expect_said "flip hit no file matching '*.wal'"

for effect in kill pause; do
    write_case "{@1s, as: f, fault: {machine: db, service: other, $effect: true, for: 2s}},
      {at: 0s, as: early, fault: {machine: db, service: other, kill: true, for: 9s}}" "$lost"
    sed -i 's/db.ready and client.ready/client.ready, delay: 1s/' it.yaml
    expect_exit 0 "$orrery" run it.yaml --verbose
    expect_said 'f hit no process of the service other on db and only blocked new ones'
    ! grep -E 'killed|paused' out || fail "a $effect without a process is told as a hit"
done

# db2 is a server only if frames connect it with the client, whatever `servers` says.
while IFS='|' read -r caveats items; do
    write_case "$items{@1s, as: f, ${kill/db/db2}}" "$lost"
    sed -i 's/servers: db/servers: [db, db2]/' it.yaml
    echo 'vms: {db2..db3: {node: node3, memory: 128MiB, nics: [lan], guest: {image: box, services: {idle: sleep 999}}}}' >>it.yaml
    expect_exit 0 "$orrery" run it.yaml --json run.json
    expect_all_caveats "$caveats" "a kill of db2 after '$items'"
done <<END
unexposed/f|
unexposed/f|{@500ms, exec: {vm: db2, run: ping -c 1 db3}},
|{@500ms, exec: {vm: db3, run: ping -c 1 db2 && ping -c 1 db}},
END

# A property for another kind of data is answered with the one that fits.
write_case '' w.linearizable
expect_exit 4 "$orrery" run it.yaml
expect_said "expect \`w.lost == 0\` instead"
write_case '' "$lost"
sed -i 's|add: .*list"|write: "echo {value} >/run/r", read: "cat /run/r"|' it.yaml
expect_exit 4 "$orrery" run it.yaml
expect_said "expect \`w.linearizable\` instead"

# The advice names a fault without an end, and does not blame the workload's commands.
for effect in 'machine: db, pause' 'link: node1/lan, down'; do
    write_case "{@1s, as: f, fault: {$effect: true}}" "$lost"
    expect_exit 4 "$orrery" run it.yaml --set end.at-most=15s
    expect_said 'no read of w succeeded during the fault f'
done

# A workload cannot end while its client is off, which is no failure of an order.
write_case "{@1s, ${cut/node1/node2}}" "$lost"
expect_exit 4 "$orrery" run it.yaml --set vms.client.starts-with-node=false

# A failed sync excuses an abort of the service that made it, and of no other. It never excuses a segmentation fault.
write_case "{$fails: sync}}, {@2s, exec: {vm: db, run: killall -ABRT httpd}}" "$lost"
expect_exit 0 "$orrery" run it.yaml
expect_said SIGABRT
write_case "{$fails: sync}}, {@2s, exec: {vm: db, run: killall -SEGV httpd}}" "$lost"
expect_exit 5 "$orrery" run it.yaml
write_case "{$fails: sync}}, {@2s, exec: {vm: db, run: touch /run/crash}}" "$lost"
expect_exit 5 "$orrery" run it.yaml

# All points of this sweep come after the workload.
write_case '{when: w.end, exec: {vm: db, run: echo late}}' "$lost"
echo "sweep: {$kill, at: each record of guest.exit}" >>it.yaml
expect_exit 4 "$orrery" run it.yaml --jobs 1 --strict
expect_said 'missed the workload'

# A search that gets the checkup which the scenario asks for has no caveat about it.
write_case '' "$lost"
expect_exit 0 "$orrery" fuzz it.yaml --jobs 1 --runs 1 --strict --set 'accept=[untried-faults]' --set timeline.w.workload.checkup=none
