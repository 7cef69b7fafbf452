#!/usr/bin/env bash
# Servers have to work again when the faults have healed, and services must not crash.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
# shellcheck source=tests/lib/tools/stand-in.sh
. tests/lib/tools/stand-in.sh
expect_exit 0 "$orrery" image world.yaml

work() { # KEYS
    echo "{when: db.ready, as: w, workload: {vm: db, servers: [db, other], every: 50ms, for: 1s, checkup-timeout: 8s, $1}}"
}
adds='add: "add {value}"' writes='write: "write {value}"'
old="print $(seq -s '\n' 20)" # The values before that of the checkup.
fault='{at: 900ms, fault: {machine: other, stutter: 1us, for: 600ms}}'
kill='{at: 500ms, fault: {machine: db, kill: true, for: 100ms}}'
service=vms.db.guest.services.store
forgets='accept: [wrong-answers/w/lost]' # The store has no disk.

# The status, the workload, what is expected, and what the report says. A tick is 10 ms.
while IFS='#' read -r status keys expectation said; do
    expect_run "$status" "$(work "$keys"), $fault" "$expectation"
    expect_said "$said"
done <<END
0#$adds, list: "list {server}", checkup: full#w.lost == 0 and w.acknowledged == 20 and w.end < 1600ms#no acknowledged value was lost
1#$adds, list: "if {server} db list|exit 0"#w.lost == 0#1 to 20), by the list from other
0#$adds, list: "if {server} db list|exit 0", checkup: none#w.lost == 0#PASS
0#$adds, list: "if {server} other list|after 500 list|exit 0"#w.lost == 0 and w.stale == 0 and w.end > 5s#PASS
0#$adds, list: "if {server} db list|exit 1"#w.lost == 0 and w.end < 3s#answered no read of w
0#$adds, list: "drain {server}"#w.lost == 0#removes what it prints
1#$adds, list: "after 180 exit 0|if {server} db list|exit 0"#w.lost == 0#lost 20 of 20
0#$adds, list: "after 400 list|exit 0", list-from: other#w.lost == 0#PASS
1#$adds, list: "exit 0 | sort"#w.lost == 0#a pipeline hides the failure
5#$adds, list: exit 1#w.lost == 0#no server answered a read of w
5#$adds, list: hang#w.lost == 0#in 8.00 s without faults
5#$writes, read: "after 90 exit 1|read"#w.linearizable#no server answered a read of w
5#$writes, read: "if {server} db read|after 90 exit 1|read"#w.linearizable#other did not answer w again
1#$writes, read: "after 140 exit 0|read"#w.linearizable#read nothing
0#add: "after 90 exit 1|add {value}", list: list#w.lost == 0#PASS
5#add: "after 90 exit 1|add {value}", list: list, checkup: full#w.lost == 0#no server accepted a write of w
0#add: "after 400 add {value}|after 90 exit 1|add {value}", list: list, checkup: full#w.lost == 0#PASS
5#$adds, list: "if {server} db list|$old", checkup: full#w.lost == 0#a new value of w reached db but not other
0#$adds, list: "if {server} db list|after 500 list|$old", checkup: full#w.lost == 0 and w.stale == 0 and w.end > 5s#PASS
0#$adds, list: "if {server} none exit 1|$old", checkup: full#w.lost == 0 and w.end < 2s#PASS
0#$adds, list: "if {server} db list|$old"#w.lost == 0#PASS
5#add: "add {value} {server}", list: "if {server} db list|after 700 exit 0|exit 1", checkup: full#w.lost == 0#by the list from other
0#add: "add {value} {server}", list: "if {server} db list|exit 1", checkup: full#w.lost == 0 and w.end > 9s#answered no read of w
END

# A loss names the server that lacks the values, even if only one server takes writes.
mirrored=$(work "$adds, list: \"if {server} db list|exit 0\", list-from: [db, other]")
expect_run 1 "${mirrored/servers: \[db, other\]/servers: db}, $fault" 'w.lost == 0'
expect_said 'by the list from other'

# What succeeded between the fault and the checkup does not count.
expect_run 5 "$(work 'add: "after 90 exit 1|add {value}", list: list, checkup: full'), $kill" db.ready
expect_run 5 "$(work "$writes, read: \"if {server} db read|after 100 exit 1|read\""), {at: 700ms, exec: {vm: db, run: exit 0}}" db.ready
# A server that stops by itself; and a fault during the checkup, after which all are asked again.
expect_run 5 "$(work "$writes, read: \"after 90 exit 1|read\"")" w.linearizable
expect_run 0 "$(work "$writes, read: \"if {server} db read|after 400 read|after 90 exit 1|read\""),
    {at: 0s, as: v, workload: {vm: other, for: 3s, $adds, list: list}}, ${fault/at: 900ms/when: v.end}" w.linearizable

# A replica catches up 69 s after the faults. That is in time only after a long outage, and without a stated timeout.
while read -r status first_for timeout; do
    expect_run "$status" "$(work "$adds"', list: "if {server} db list|after 12000 list|exit 0"' | sed "s/checkup-timeout: 8s,/$timeout/"),
        {at: 1s, fault: {machine: other, clock-drift: 1ppm, for: $first_for}}, {at: 26s, fault: {machine: db, clock-drift: 1ppm, for: 25s}}" \
        'w.lost == 0' --set end.at-most=5min
done <<END
0 26s
1 24s
1 26s checkup-timeout: 1min,
END

# ---- who has to answer ----
# The first fault comes before the first answer. `other` answers until 0.9 s, and has had a fault by then.
late() { # KEYS
    work "$1" | sed 's/^{/{delay: 100ms, /'
}
early='{when: db.ready, delay: 50ms, fault: {machine: db, stutter: 1us, for: 10ms}}'
slow='{when: db.ready, delay: 50ms, fault: {link: node2/lan, delay: 1ms, for: 10ms}}'
hit='{at: 850ms, fault: {machine: other, reboot: true, for: 1ms}}'
dying='add: "if {server} other after 90 exit 1|add {value}"' silent='list: "if {server} other exit 1|list"'
standby='add: "if {server} other exit 1|add {value}"'
for keys in "$silent" "$silent, checkup: full" 'list: list' 'list: "list {server}", list-from: db'; do
    for first in "$early" "$slow"; do
        expect_run 5 "$(late "$dying, $keys"), $first, $hit" 'w.lost == 0'
        expect_said 'other did not answer w again'
    done
    expect_run 0 "$(late "$standby, $keys"), $slow, $hit" 'w.lost == 0'
    # A server that only takes writes is asked for one.
    expect_run 0 "$(late "add: \"add {value} {server}\", $keys"), $slow, $hit" 'w.lost == 0'
done
# The two change places at 0.6 s, and each has a fault after it has answered.
swapped='add: "if {server} other after 60 exit 1|if {server} db after 60 add {value}|if {server} other add {value}|exit 1"'
expect_run 0 "$(late "$swapped, $silent"), $slow, $hit, ${hit/other, reboot: true/db, pause: true}" 'w.lost == 0'
expect_run 0 "$(late "$swapped, $silent"), $early, $hit" 'w.lost == 0'
# If no server takes writes, one that is not read may well be alive.
expect_run 0 "$(late 'add: "after 90 exit 1|add {value} {server}", list: list'), $slow, $hit" 'w.lost == 0'
expect_run 5 "$(late "$standby, $silent, members: [db, other]"), $hit" 'w.lost == 0'
expect_run 2 "$(late "$standby, $silent, members: [db, other]" | sed 's/servers: \[db, other\]/servers: db/')" db.ready
expect_said "'other' is in neither"

# In a search, only the run without faults has seen `other` answer. The finding's file repeats the verdict.
echo "{extends: world.yaml, $forgets, end: {when: w.end}, timeline: [$(work "$standby, list: \"if {server} other after 150 exit 1|list\"")]}" >it.yaml
expect_exit 5 "$orrery" fuzz it.yaml --jobs 1 --neighbours 0 --runs 30 --faults machine --fail-fast --artifacts members
expect_said 'other did not answer w again'
expect_exit 5 "$orrery" run members/*/minimal.yaml

# ---- what is not demanded ----
expect_run 0 "$(work "$adds, list: \"if {server} db list|exit 0\""), ${fault/, for: 600ms/}" 'w.lost == 0'
expect_said 'not judged, because the fault fault1 has no end'
expect_run 0 "$(work "$adds, list: list"), {at: 500ms, fault: {machine: node2, crash: true, for: 1ms}}" 'w.lost == 0'
expect_said 'nothing starts other again'
expect_run 4 "$(work "$adds, list: list"), {at: 500ms, fault: {machine: node1, crash: true, for: 1ms}}" 'w.lost == 0' \
    --set vms.db.starts-with-node=false --set end.at-most=4s
expect_said 'db did not start again after node1 lost power; give it'
expect_run 4 "$(work "$writes, read: \"after 90 exit 1|read\""), $fault" w.linearizable --set end.at-most=4s
expect_said 'the run ended too soon'
expect_said 'all reads after the last fault failed'
expect_run 4 "$(work "$adds, list: exit 1")" 'w.lost == 0'
disks=(--set 'nodes.node1..node2.disks=[1GiB]' --set 'vms.db.disks=[64MiB]')
full='{at: 300ms, fault: {machine: db, disk-full: true, for: 100ms}}'
expect_run 4 "$(work "$adds, list: exit 1"), $full" 'w.lost == 0' "${disks[@]}"
expect_said 'db may stay down after the fault of its disk'
expect_run 5 "$(work "$adds, list: exit 1"), $full, $kill" 'w.lost == 0' "${disks[@]}"
expect_run 2 "$full" db.ready
expect_said "'db' is no VM with an image and a disk"

# ---- a client of the user's ----
says() { # F VALUE
    printf '"say'
    printf ' {\\"process\\": 0, \\"type\\": \\"%s\\", \\"f\\": \\"%s\\", \\"value\\": %s}\\n' invoke "$1" "$2" ok "$1" "$2"
    echo '"'
}
expect_run 0 "$(work "run: $(says write 1)"), $fault" 'w.acknowledged == 1'
expect_said 'has not judged whether the servers still answer reads'
expect_run 0 "$(work "run: $(says write 1), read: print 1"), $fault" w.linearizable
expect_run 1 "$(work "run: $(says add 1), final: $(says list '[]')"), $fault" 'w.lost == 0'
expect_run 5 "$(work "run: $(says write 1), final: exit 1"), $fault" 'w.acknowledged == 1'

# In a full checkup it runs on. The commands of a second workload report in its place.
answer=$(says read null | sed 's/: 0/: {value}/g')
own="$(work 'run: hang, checkup: full'), $fault, {when: db.ready, workload: {vm: db, for: 9s, checkup: none, list: list"
expect_run 0 "$own, add: $answer}}" 'w.end > 1500ms and w.end < 2s, workload2.lost > 0'
expect_run 5 "$own, add: ${answer/\"ok/\"fail}}}" db.ready
expect_said 'no server answered a read of w'

named=${answer//\\\"f/\\\"server\\\": \\\"\{server\}\\\", \\\"f}
fails=${named/\"ok/\"fail}
expect_run 5 "$own, every: 200ms, servers: [db, other], add: \"if {server} db ${named:1:-1}|after 90 ${fails:1:-1}|${named:1}}}" db.ready
expect_said 'other did not answer w again'

# The report says if no acknowledgement ended the longest wait.
expect_run 4 "$(work 'add: "after 50 exit 1|add {value}", list: exit 1'), $fault" 'w.lost == 0' --set 'end={at: 4s}'
expect_said 'and got none'

# ---- services ----
# The outage of a VM does not hide that its service stayed away. A long run has exact instants too.
expect_run 0 '{at: 1234ms, fault: {machine: node1, crash: true, for: 61s}}' db.ready --set vms.db.starts-with-node=true --set 'end={at: 70s}'
expect_said 'from 1.234 s, not counting its boot'
! tr -s ' \n' ' ' <out | grep -q 'not been ready' || fail "a ready service is missed: $(<out)"
expect_run 4 '{at: 3s, fault: {machine: node1, crash: true, for: 2s}}' 'db.state == running' --set vms.db.starts-with-node=true --set 'end={at: 5010ms}'
expect_said 'its service store has not been ready since'

expect_run 5 "$(work "$adds, list: list"), $kill" 'w.invented == 0' --set $service.run=once --record once.orr
expect_said 'the service store of db did not become ready again'
expect_exit 0 "$orrery" explain once.orr
expect_said 'db/store: no such file'
expect_run 5 '{at: 1s, exec: {vm: db, run: die 139}}' db.ready
expect_said 'the service store of db died of SIGSEGV'
expect_run 0 '{at: 1s, exec: {vm: db, run: die 139}}' db.ready --set $service.may-crash=true
expect_run 0 "$full, {at: 1s, exec: {vm: db, run: die 134}}" db.ready "${disks[@]}"
expect_run 0 '{at: 1s, exec: {vm: db, run: die 255}}, {at: 2s, exec: {vm: db, run: die 137}}' db.ready
expect_run 5 "$(work 'run: die 137')" db.ready

# An exit with a status other than 0 counts only if the service says so.
dies='{at: 1s, exec: {vm: db, run: die 2}}'
never=(--set "$service.may-fail=never") at_start=(--set "$service.may-fail=at-start")
expect_run 0 "$dies" db.ready
expect_run 5 "$dies" db.ready "${never[@]}"
expect_said 'the service store of db exited with status 2'
expect_run 5 "$dies, $fault" db.ready "${never[@]}" --set $service.may-crash=true
expect_run 0 "${dies/die 2/die 0}, $kill" db.ready "${never[@]}"
expect_run 0 "$dies, $full" db.ready "${never[@]}" "${disks[@]}"
expect_run 5 "$dies, $(work "$adds, list: list")" db.ready "${at_start[@]}"
expect_run 0 "${dies/1s/150ms}, $(work "$adds, list: list" | sed 's/when: db.ready/at: 500ms/')" db.ready "${at_start[@]}"
# A later start fails before the service is ready: without faults, and during one.
once=(--set "$service.run=once")
expect_run 5 "$kill" 'other.ready' "${once[@]}" "${never[@]}"
expect_run 0 "$kill" 'other.ready, not db.ready' "${once[@]}" "${at_start[@]}"
expect_run 0 "$kill, ${fault/900ms/400ms}" 'other.ready, not db.ready' "${once[@]}" "${never[@]}"
# A job for which another service waits is never ready before it has finished.
expect_run 5 '{at: 1s, exec: {vm: db, run: exit 0}}' other.node==node2 "${never[@]}" --set $service.run=fails --set $service.restart=on-failure \
    --set 'vms.other.guest.services={next: {run: serves, waits-for: [{vm: db, until: finished}]}}'

# ---- in a search, with each kind of end, and without a workload ----
for rest in "timeline: [$(work "$adds, list: list")], end: "{'{when: w.end, at-most: 2s}','{at: 2s}','{after-last: 1ms}'} 'end: {at: 2s}'; do
    echo "{extends: world.yaml, $forgets, $rest}" >it.yaml
    expect_exit 5 "$orrery" fuzz it.yaml --jobs 1 --runs 40 --faults machine --fail-fast --no-shrink --set $service.run=once
    expect_said 'did not become ready again'
    expect_exit 0 "$orrery" fuzz it.yaml --jobs 1 --runs 12 --faults machine
done
echo "{extends: world.yaml, timeline: [$(work "$adds, list: print 999")], end: {when: w.end}, accept: [wrong-answers/w/lost, wrong-answers/w/invented]}" >it.yaml
expect_exit 0 "$orrery" fuzz it.yaml --jobs 1 --runs 80 --verbose --set 'vms.other.disks=[64MiB]' "${disks[@]}"
for said in 'values invented' servers-power-cut preempt guest-disk-full burst; do
    expect_said "$said"
done
expect_exit 0 "$orrery" fuzz it.yaml --jobs 1 --runs 8 --verbose --faults clock
expect_said guest-clock
expect_exit 0 "$orrery" fuzz it.yaml --jobs 1 --runs 24 --verbose --faults disk --set 'vms.other.disks=[64MiB]' "${disks[@]}"
expect_said guest-disk-errors
