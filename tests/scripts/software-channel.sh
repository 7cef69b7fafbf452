#!/usr/bin/env bash
# Services, exec, workloads and assertions, from the run's end of the channel.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
# shellcheck source=tests/lib/tools/stand-in.sh
. tests/lib/tools/stand-in.sh

expect_exit 2 "$orrery" run world.yaml
expect_said "build it with: orrery image world.yaml"
expect_exit 0 "$orrery" image world.yaml

# ---- services and exec ----
# shellcheck disable=SC2016
expect_run 0 '{when: db.ready and other.ready, exec: {vm: db, run: print 42}, as: one}, {at: 0s, exec: {vm: other, run: exit 3}, as: two},
    {at: 0s, exec: {vm: db, run: hang, timeout: 1s}, as: three, outcome: failed}, {at: 0s, exec: {vm: db, run: "print {name} {address} $${name}"}}' \
    'one.status == 0 and one.value == 42, two.status == 3, three.end == 1s, db.services.ended == 0' --verbose
expect_said 'killed at its timeout'
# shellcheck disable=SC2016
grep -qE "'db 10\.[0-9.]+ \\$\{name}'" out || fail "the placeholders are not filled in: $(<out)"
expect_run 0 '{at: 1s, fault: {machine: db, service: store, kill: true, for: 1s}}, {at: 3s, fault: {machine: db, reboot: true}},
    {at: 2900ms, exec: {vm: db, run: hang}, as: lost}, {at: 4s, exec: {vm: db, run: exit 0}}' \
    '{within: 20ms, after: fault1.start, holds: not db.ready}, {within: 20ms, after: fault1.end, holds: db.ready},
    {within: 1ms, after: fault2.start, holds: not db.ready}, db.ready, lost.end < 3100ms' --set 'vms.db.guest.services.store.ready=exit 0'
expect_run 1 '{at: 1s, exec: {vm: db, run: exit 0}}' db.ready --set vms.db.guest.services.store.run=fails --set vms.db.guest.console=db.log
expect_said "the service store of db could not start: it ended at 0.1"
expect_said "FAIL store on db wrote 'no such file' at 0.100 s, and ended with status 1"
grep -qE '^ +0\.1[0-9]{5} db/store: no such file$' db.log || fail "the console's file has: $(<db.log)"

# An order that waits goes with the VM, and a stutter changes only times.
expect_run 0 '{at: 500ms, live-migrate: {vm: db, to: node2}, as: move}, {when: move.step == stop-copy, exec: {vm: db, run: print 7}, as: asked},
    {at: 0s, fault: {machine: db, stutter: 5ms, for: 3s}}' 'move.outcome == succeeded, asked.value == 7, db.ready'

# ---- sets ----
adds='{when: db.ready, as: w, workload: {vm: db, servers: db, every: 100ms, for: 2s, add: "add {value}", list: list}}'
expect_run 0 "$adds" 'w.acknowledged == 20 and w.lost == 0 and w.invented == 0'
expect_run 1 "$adds, {when: w.acknowledged == 5, fault: {machine: db, kill: true, for: 3s}}" 'w.lost == 0' --html page.html --record sets.orr
expect_said 'w lost 5 of 5 acknowledged values (the values 1 to 5)'
expect_said 'add 5 on db, acknowledged'
expect_said '[db had its software killed]'
expect_said 'list from db, without them'
grep -q '<text[^>]*>add 1 on db, acknowledged' page.html || fail 'the page has no picture of the operations'
expect_run 1 "$adds, {at: 1s, power: {machine: db, do: crash}, as: cut}, {when: cut.end, power: {machine: db, do: power-on}}" 'w.lost == 0' --html page.html --record cut.orr
expect_said '[db loses power] 1.000 s [db is switched on]'
[[ $(grep -o '<dt>[^<]*' page.html | tr -d '\n') == '<dt>acknowledged values lost<dt>until db/store was ready again<dt>expectations held' ]] ||
    fail "the tiles are: $(grep '<dt>' page.html)"
expect_exit 0 "$orrery" explain cut.orr
expect_said 'fault  db loses power.'
! grep -q 'No fault' out || fail 'a power cut is no fault'
[[ $(sed '/^$/Q' out | wc -l) -le 15 ]] || fail 'the story has more than 15 lines'
expect_run 0 '{at: 1s, fault: {machine: db, crash: true, for: 2s}}, {at: 4s, exec: {vm: db, run: exit 0}}' db.ready --html page.html
grep -q 'ready again</dt><dd>2\.[0-9]* s' page.html || fail "the time without power does not count: $(grep '<dt>' page.html)"
expect_run 0 "${adds/list: list/list: \"print 1\\n1\\n99\"}" 'w.lost == 19 and w.invented == 1 and w.duplicated == 1' --set end.at-most=2min
expect_run 4 "${adds/list: list/list: print (empty)}" 'w.lost == 0'
expect_said "must print a whole number on each line, but printed '(empty)'"
expect_run 4 "${adds/add \{value\}/exit 1 \{value\}}" 'w.lost == 0'
expect_said 'there was nothing to check'

# ---- registers ----
register='{when: db.ready, as: r, workload: {vm: db, servers: db, every: 50ms, for: 2s, write: "write {value}", read: read}}'
expect_run 0 "$register" 'r.linearizable and r.reads > 5'
expect_run 0 "${register/read: read/read: read, check-steps: 5}" r.linearizable
expect_run 0 "${register/read: read/read: read, cas: \"cas \{old\} \{value\}\"}" 'r.linearizable and r.unanswered == 0'
expect_run 1 "${register/read: read/read: read, cas: \"exit 0 \{old\} \{value\}\"}" r.linearizable
expect_said ' cas '
expect_run 0 "$register, {at: 1s, burst: {workload: r, operations: 11, every: 5ms}}" 'r.operations == 50'
expect_run 4 "${register/read: read/read: print corrupt}" r.linearizable
expect_run 0 "$register, {at: 1s, exec: {vm: db, run: exit 0}}, ${register/as: r/as: s}" 'r.linearizable and s.linearizable'
expect_run 4 "${register/write \{value\}/exit 1 \{value\}}" r.linearizable
expect_said 'there was nothing to check'
expect_run 1 "${register/read: read/read: stale}" r.linearizable --record stale.orr
grep -qE 'not linearizable: write ([0-9]+) on db at [0-9.]+ s, then write [0-9]+ on db at [0-9.]+ s, then read \1 from db' out ||
    fail "the witness is not the stale read: $(<out)"
expect_exit 0 "$orrery" export stale.orr --elle stale.edn --porcupine stale.json
[[ $(grep -cE '^\{:index [0-9]+, :time [0-9]+, :process 0, :type :(invoke|ok), :f :txn, :value \[\[:[rw] 0 (nil|[0-9]+)\]\]\}$' stale.edn) == 82 ]] ||
    fail "Elle gets: $(head -n 3 stale.edn)"
expect_exit 0 jq -e 'length == 41 and all(.Call < .Return) and any(.Input.f == "read" and .Output > 0)' stale.json
expect_exit 0 "$orrery" export sets.orr --elle -
expect_said ':type :info, :f :add, :value 6}'
expect_exit 2 "$orrery" export sets.orr --elle - --workload r

# ---- a client of the user's ----
client() { # MESSAGE...
    local IFS=$'\n'
    printf '{when: db.ready, as: c, workload: {vm: db, for: 1s, run: %s}}' "$(jq -Rs . <<<"say $*")"
}
event() { # PROCESS TYPE F VALUE
    echo "{\"process\": $1, \"type\": \"$2\", \"f\": \"$3\", \"value\": $4}"
}
writes=("$(event 0 invoke write 1)" "$(event 1 invoke read null)")
expect_run 0 "$(client "${writes[@]}" "$(event 1 ok read 1)")" c.linearizable
expect_run 1 "$(client "${writes[@]}" "$(event 0 fail write 1)" "$(event 1 ok read 1)")" c.linearizable
expect_run 4 "$(client "$(event 0 invoke write '"one"')" "${writes[1]}" "$(event 1 ok read 1)")" c.linearizable
expect_said 'its client reported operations wrongly'
expect_run 0 "$(client "$(event 0 invoke add 4)" "$(event 0 ok add 4)" "$(event 0 invoke list null)" "$(event 0 ok list '[5]')")" 'c.lost == 1 and c.invented == 1'
expect_run 0 "$(client "$(event 0 invoke add 4)" "$(event 0 ok add 4)" "$(event 0 invoke list null)" "$(event 0 ok list '[4]')" \
    "$(event 0 invoke add 5)" "$(event 0 ok add 5)")" 'c.lost == 0'
expect_said '1 more came after the last list began'
expect_said 'c began 3 operations (1 list among them) from'
expect_said 'of which 3 succeeded'
expect_run 1 "$(client "$(event 0 invoke add 4)" "$(event 0 ok add 4)" "$(event 0 invoke list null)" "$(event 0 ok list '[]')" \
    "$(event 0 invoke list null)" "$(event 0 ok list '[4]')")" 'c.stale == 0'
expect_said 'lacked 1 acknowledged value that came back later (the value 4)'
expect_said 'list, without it'
expect_run 0 "$(client "$(event 0 invoke add 4)" "$(event 0 info add 4)" "$(event 0 invoke list null)" "$(event 0 ok list '[4]')" \
    "$(event 0 invoke list null)" "$(event 0 ok list '[]')")" 'c.vanished == 1' --record own.orr
expect_said 'had shown vanished (the value 4)'
expect_exit 0 "$orrery" export own.orr --elle -
[[ $(grep -c ':process 1,' out) == 4 ]] || fail "a process goes on after info: $(<out)"
expect_run 1 "$(client "$(event 0 invoke cas '[null, 1]')" "$(event 1 invoke cas '[null, 2]')" "$(event 0 ok cas null)" "$(event 1 ok cas '[null, 2]')")" c.linearizable
expect_said 'cas nothing to 2'
txn() { # STEPS
    event 0 invoke txn "$1" && event 0 ok txn "$1"
}
skew=$(client "$(txn '[["append", 1, 9], ["append", 1, 8]]')" "$(txn '[["r", 1, [9, 8]], ["append", 2, 1]]')" "$(txn '[["r", 2, null], ["append", 1, 1]]')")
expect_run 0 "${skew/for: 1s/for: 1s, isolation: snapshot-isolation}" c.isolated
expect_run 1 "$skew" c.isolated --record skew.orr
expect_said "(G2-item); T1 read k1 without T2's append; T2 read k2 without T1's append"
expect_said 'T1: read k1 [9 8], append 1 to k2'
expect_exit 0 "$orrery" export skew.orr --elle - --porcupine skew.json
expect_said ':type :ok, :f :txn, :value [[:r, 1, [9, 8]], [:append, 2, 1]]}'
expect_exit 0 jq -e '.[1].Output[0] == ["r", 1, [9, 8]]' skew.json
expect_run 0 "$(client "$(event 1 invoke txn '[["append", 1, 7]]')" "$(txn '[["r", 1, [7]], ["append", 2, 1]]')")" c.isolated --record open.orr
expect_exit 0 "$orrery" export open.orr --elle -
expect_said ':process 1, :type :info, :f :txn, :value [[:append, 1, 7]]}'
for steps in 7 '[["w", 1, 1]]' '[["r", "x", []]]' '[["r", 1, [1.5]]]' '[["append", 1, 1], ["append", 1, 1], ["r", 1, [1, 1]]]'; do
    expect_run 4 "$(client "$(txn "$steps")")" c.isolated
    expect_said 'so nothing was checked'
done
# Another job stands for a client that has outlived its workload's `for`.
late=$(jq -Rs . <<<"say $(event 7 invoke add 8)")
expect_run 4 "{at: 0s, as: c, workload: {vm: db, servers: db, for: 1s, run: hang, list: print 8}}, {at: 2s, exec: {vm: db, run: $late}}" 'c.invented == 0'
expect_said 'c.invented == 0 pass'

# ---- assertions ----
assertion() { # TYPE MUST_HIT HIT CONDITION
    printf '{at: 0s, exec: {vm: db, run: %s}}' "'say {\"antithesis_assert\": {\"assert_type\": \"$1\", \"must_hit\": $2, \"hit\": $3, \"condition\": $4,
        \"message\": \"it is $1\", \"id\": \"x\", \"location\": {\"file\": \"a.go\", \"begin_line\": 7}, \"details\": {\"n\": 18446744073709551615}}}'"
}
expect_run 0 "$(assertion always true false false), $(assertion always true true true), $(assertion sometimes true true false), $(assertion reachability false false false)" db.ready
expect_said 'always held it is always'
expect_said 'sometimes never true it is sometimes'
expect_said 'unreachable not reached'
expect_run 5 "$(assertion always true true false)" db.ready
expect_said "in db, 'it is always' was false"
expect_said 'a.go:7 {"n": 18446744073709551615}'
expect_run 5 "$(assertion reachability false true false)" db.ready
advice=$(assertion always true true false)
expect_run 0 "${advice/it is always/Go application under test compiled with CGO enabled}" db.ready
# Details that are no JSON decide nothing, and an assertion that cannot be read may have been false.
for details in NaN -nan inf 1e999 '{"a\u0000": "}"}' "[$(seq -s ', ' 200)]" '[-Infinity, "NaN \"", "\ud800"]'; do
    odd=$(assertion always true true CONDITION)
    odd=${odd/18446744073709551615/"$details"}
    expect_run 0 "${odd/CONDITION/true}" db.ready
    expect_said 'always held it is always'
    expect_run 5 "${odd/CONDITION/false}" db.ready
    expect_said "'it is always' was false"
    expect_said "$details"
done
for condition in 0 'false, ]'; do
    expect_run 5 "$(assertion always true true "$condition")" db.ready
    expect_said 'an assertion that cannot be read'
done

# ---- a guest that writes anything ----
expect_run 0 '{at: 0s, exec: {vm: db, run: junk}, as: junk}' 'junk.status == 0' --html page.html --verbose
expect_said 'that was dropped, and so was more'
expect_said "its output ends with 'red "
! grep -qP '[\x00-\x08\x1b]|<b>\xef' out page.html || fail 'control characters or markup reach the report'
expect_run 0 '{at: 0s, exec: {vm: db, run: chatter}, as: chatter}' 'chatter.status == 0'
expect_said 'db wrote more than 200,000 lines of output'
expect_run 5 '{at: 0s, exec: {vm: db, run: flood, timeout: 1s}}' db.ready
expect_said 'db flooded its channel with more than 512 MiB'

# ---- images that have changed ----
expect_run 0 '{at: 0s, exec: {vm: db, run: exit 0}}' db.ready --set images.plain.digest=0123456789abcdef
expect_said 'the image plain has changed from 0123456789abcdef'
