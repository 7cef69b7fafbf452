#!/usr/bin/env bash
# What the errors of a client mean for its history, and the caveats of histories and checkups.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
# shellcheck source=tests/lib/tools/guest-caveats.sh
. tests/lib/tools/guest-caveats.sh
# shellcheck source=tests/lib/tools/stand-in.sh
. tests/lib/tools/stand-in.sh
expect_exit 0 "$orrery" image world.yaml

# Prints a timeline whose client reports these operations. Those that do not succeed have the error.
client() { # ERROR F:VALUE[:TYPE]...
    local each f value type ms=0
    printf '{when: db.ready, as: w, workload: {vm: db, for: 1s, run: hang, checkup: none}}'
    for each in "${@:2}"; do
        IFS=: read -r f value type <<<"$each"
        for type in invoke "${type:-ok}"; do
            printf ", {when: w.start, delay: $((ms += 10))ms, exec: {vm: db, run: 'say %s'}}" \
                "{\"process\": 0, \"type\": \"$type\", \"f\": \"$f\", \"value\": $value, \"error\": \"${1//\'/\'\'}\"}"
        done
    done
}

queue='enqueue:1 enqueue:2 dequeue:1' bad='ValueError: invalid literal for int() with base 10:'
while IFS='|' read -r status error operations expect caveats; do
    read -ra operations <<<"$operations"
    expect_run "$status" "$(client "$error" "${operations[@]}")" "$expect" --json run.json
    expect_guest_caveats "$caveats"
done <<END
1|Error 111 connecting to db:6379. Connection refused.|$queue dequeue:null:info dequeue:null|w.lost == 0|
0|Connection reset by peer|$queue dequeue:null:info dequeue:null|w.lost == 0|excused-loss/w
0|Connection reset by peer|$queue dequeue:null:info dequeue:2 dequeue:null|w.lost == 0|
0|Connection refused|$queue dequeue:2:info dequeue:null|w.lost == 0|
1||$queue dequeue:1 dequeue:2 dequeue:null|w.lost == 0|wrong-answers/w/duplicated
1||write:1 read:2|w.reads == 1|wrong-answers/w/linearizable
0||write:1 read:2|not w.linearizable|
4|$bad b'x'|write:1 read:null:fail read:1|w.linearizable|
1|$bad b'x'|write:1 read:null:fail read:2|w.linearizable|
0|$bad b'x'|write:1:info read:1|w.linearizable|
0|$bad b''|write:1 read:null:fail read:1|w.linearizable|empty-answer/w
END

while IFS='#' read -r keys length caveats; do
    expect_run 0 "{when: db.ready, as: w, workload: {vm: db, servers: [db, other], every: 50ms, for: 1s, checkup-timeout: 8s,
        add: \"add {value} {server}\", $keys}}, {at: 900ms, fault: {machine: other, stutter: 1us$length}}" 'w.lost == 0' --json run.json
    expect_guest_caveats "$caveats"
done <<'END'
list: "list {server}"#, for: 1ms#
list: "list {server}", list-from: db#, for: 1ms#
list: "list {server}", checkup: none##
list: "list {server}"##skipped-checkup/w
list: "drain {server}"#, for: 1ms#partial-checkup/w
list: "if {server} db list|exit 1"#, for: 1ms#unread-member/other
list: "if {server} db list|exit 1", checkup: full#, for: 1ms#unread-member/other
END
