#!/usr/bin/env bash
# Test templates: the order and overlap of commands, their exit statuses, the search, and Compose.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
cd "$scratch" || exit 1
templates=root/opt/antithesis/test/v1

add() { # TEMPLATE/NAME COMMAND
    mkdir -p "$templates/${1%/*}"
    printf '#!/bin/sh\n%s\n' "$2" >"$templates/$1" && chmod +x "$templates/$1"
}

# Each driver leaves a file while it runs, and fails if it sees one that it may not overlap.
add order/first_a 'sleep 0.1 && mkdir /tmp/on'
add order/first_b 'exit 1'
add order/parallel_driver_p 'cd /tmp/on && [ ! -e serial ] && : >$$ && ls | wc -l >>../widths && sleep 0.1 && rm $$'
cp $templates/order/parallel_driver_{p,q}
# shellcheck disable=SC2016
add order/serial_driver_s 'cd /tmp/on && [ -z "$(ls)" ] && : >serial && sleep 0.1 && rm serial'
add order/singleton_driver_one 'exit 1'
add order/anytime_a '[ -d /tmp/on ]'
# shellcheck disable=SC2016
add order/finally_f '[ -z "$(ls /tmp/on)" ] && grep -q 2 /tmp/widths'
add order/helper_h 'exit 1'
add endless/singleton_driver_loop 'echo $$ >/tmp/pid && exec sleep 1000'
# shellcheck disable=SC2016
add endless/eventually_e '! kill -0 "$(cat /tmp/pid)"'
add fails/parallel_driver_p 'echo one && echo two >&2 && exit 3'
add hangs/parallel_driver_p true
add hangs/finally_f 'sleep 1000'
add killed/parallel_driver_p 'sleep 0.5'
add killed/finally_f 'exit 1'
add slip/parallel_driver_p true
add slip/finaly_f false
add slip/helper_h false
add slip/notes false && chmod -x $templates/slip/notes
add idle/finally_f true
add stuck/parallel_driver_p 'sleep 1000'
add stuck/finally_f true
add unchecked/parallel_driver_p true
add unchecked/finally_f true && chmod -x $templates/unchecked/finally_f
add driverless/anytime_a true
add driverless/eventually_e true
add plain/parallel_driver_p true && chmod -x $templates/plain/parallel_driver_p
# Only a schedule in which `use` follows `drop` at once fails, and the plain one has `make` between them.
add rare/parallel_driver_a_drop 'touch /tmp/dropped'
add rare/serial_driver_b_make 'rm -f /tmp/dropped'
add rare/serial_driver_c_use '[ ! -e /tmp/dropped ] || { echo it is gone && exit 1; }'
# The quiet period begins when the item with /tmp/busy has ended, and the item with /tmp/late runs after it.
# shellcheck disable=SC2016
add quiet/singleton_driver_q '! "$ANTITHESIS_STOP_FAULTS" soon && sleep 0.3 && [ -e /tmp/busy ] &&
    "$ANTITHESIS_STOP_FAULTS" 15.5 && [ ! -e /tmp/busy ] && sleep 15 && [ ! -e /tmp/late ]'
add quiet/finally_f '[ -e /tmp/late ]'
add two-a/parallel_driver_p true
add two-b/first_x true
add two-b/first_y 'echo the second fails && exit 1'
add two-b/parallel_driver_p true
add helper_two-c/parallel_driver_p 'exit 1'
cat >world.yaml <<'END'
nodes: {node1: {memory: 1GiB}}
images: {tests: {folder: root}}
vms: {db: {node: node1, memory: 128MiB, guest: {image: tests}}}
END

write() { # KEYS [ITEMS]
    printf 'extends: world.yaml\nend: {when: t.end, at-most: 1min}\ntimeline: [{when: db.ready, as: t, workload: {%s}}, %s]\n' "$1" "${2:-}" >it.yaml
}
write 'template: order, for: 1s'
build_images it.yaml

# The status, the workload, further items, and what the report says.
while IFS='#' read -r status keys items said; do
    write "$keys" "$items"
    expect_exit "$status" "$orrery" run it.yaml
    tr -s ' \n' ' ' <out >flat && mv flat out
    expect_said "$said"
done <<'END'
0#template: order, every: 40ms, for: 1s##the last of them finally_f; none failed
5#template: order, first: first_b, for: 1ms##first_b exits with status 0
0#template: endless, for: 200ms##the last of them eventually_e; none failed, and 1 was killed
5#template: fails, for: 1ms##status 3 in db, after the output: one | two
5#template: hangs, for: 1ms, checkup-timeout: 1s##finally_f did not end in 1.00 s
4#template: killed, for: 1ms#{when: t.operations == 1, delay: 200ms, power: {machine: db, do: crash}, as: cut}, {when: cut.end, power: {machine: db, do: power-on}}#has not judged finally_f, because parallel_driver_p did not run to its end
0#template: order, for: 1s#{at: 0s, burst: {workload: t, commands: [{run: anytime_a}, {run: finally_f}]}}#began 2 commands
5#template: order, for: 1s#{at: 0s, burst: {workload: t, commands: [{run: anytime_b}]}}#order has no command anytime_b
0#template: quiet, for: 1ms#{when: t.operations == 1, exec: {vm: db, run: ": >/tmp/busy; sleep 1; rm /tmp/busy"}}, {at: 10s, exec: {vm: db, run: ": >/tmp/late"}}#the last of them finally_f; none failed
4#template: stuck, for: 1ms, checkup-timeout: 1s##none of its drivers and checks ended by itself
4#template: unchecked, for: 1ms##commands that cannot be executed: finally_f
4#template: driverless, for: 1ms##no `eventually` or `finally` command ran to its end
0#template: slip, for: 1ms##ignored the executable slip/finaly_f, which
5#template: missing, for: 1s##but there is driverless, endless, fails
5#template: idle, for: 1s##idle has no driver
5#template: plain, for: 1s##can be executed: parallel_driver_p
0#template: "e*", for: 200ms, setup-timeout: 100ms##no program reported `setup_complete`
2#template: order, for: 1s, timeout: 1s##does not apply to a 'template'
2#template: order, for: 1s#{at: 0s, burst: t}#a burst has 'commands'
2#add: "a {value}", list: l, for: 1s##'vm' is missing
END

write 'template: slip, for: 1ms'
expect_exit 4 "$orrery" fuzz it.yaml --jobs 1 --runs 1 --faults network # There is no network to break.
expect_said 'slip/finaly_f'

# ---- the search draws schedules, and shrinking leaves the two commands that matter ----
write 'template: rare, every: 100ms, for: 250ms'
expect_exit 5 "$orrery" fuzz it.yaml --jobs 1 --runs 30 --fail-fast --faults network
expect_said 'it is gone'
[[ $(grep -o 'run: [^}]*_driver_[a-z_]*' findings/*/minimal.yaml | sed 's/.*_//' | xargs) == 'drop use' ]] ||
    fail "the schedule is not minimal: $(grep -A 9 burst findings/*/minimal.yaml)"
expect_exit 5 "$orrery" run findings/*/minimal.yaml

# ---- a search covers each template and each first command, also when it is resumed ----
write 'template: "*two-*", for: 1ms'
for resume in '' --resume=two.json; do
    expect_exit 5 "$orrery" fuzz it.yaml --jobs 1 --runs 1 --faults network --no-shrink --artifacts two --json two.json $resume
done
[[ $(jq -c '[.scenarios[] | [.cell, .plans, (.findings | length)]]' two.json) == '[["",2,0],["template=two-b",2,0],["template=two-b/first_y",0,1]]' ]] ||
    fail "the search has not covered the templates: $(<out)"
expect_exit 5 "$orrery" run two/*-plan0/plan.yaml
expect_said 'the second fails'

# ---- --cell selects a template, also for --plan and for a run ----
expect_exit 5 "$orrery" fuzz it.yaml --jobs 1 --runs 1 --faults network --no-shrink --cell template=two-b --json two.json
[[ $(jq -c '[.scenarios[].cell]' two.json) == '["template=two-b","template=two-b/first_y"]' ]] || fail "--cell has not selected two-b: $(<out)"
expect_exit 0 "$orrery" fuzz it.yaml --cell template=two-b/first_x --plan 2
mv out chosen.yaml
expect_exit 0 "$orrery" run chosen.yaml
expect_said 'test template two-b'
expect_exit 5 "$orrery" run it.yaml --cell template=two-b/first_y
expect_said 'the second fails'

# ---- Compose: commands wait for setup_complete, and have the user, variables and folder of the container ----
type -P umoci >/dev/null || skip 'there is no umoci'
rm -r $templates && mkdir root/work
# shellcheck disable=SC2016
add main/singleton_driver_s '[ "$A$B $(id -u) $PWD" = "ab 7 /work" ] && [ -e /dev/shm/set-up ]'
tar -cf layer.tar -C root opt work
jq -n --arg layer "sha256:$(sha256sum <layer.tar | cut -c 1-64)" '{architecture: "amd64", os: "linux", rootfs: {type: "layers", diff_ids: [$layer]},
    config: {Env: ["A=a"], User: "7", WorkingDir: "/work", Entrypoint: ["/bin/sh", "-c"],
             Cmd: ["sleep 1; : >/dev/shm/set-up; echo {\\\"antithesis_setup\\\": {\\\"status\\\": \\\"complete\\\"}} >$ANTITHESIS_OUTPUT_DIR/sdk.jsonl; sleep 1000"]}}' >config.json
echo '[{"Config": "config.json", "Layers": ["layer.tar"]}]' >manifest.json
tar -cf client.tar manifest.json config.json layer.tar
echo 'services: {client: {image: it, environment: {B: b}}}' >compose.yaml
expect_exit 0 "$orrery" new --from compose.yaml
expect_exit 0 "$orrery" image compose-orrery.yaml
expect_exit 0 "$orrery" run compose-orrery.yaml
expect_said 'tests began 1 command of the test template main'
! grep -q 'not judged' out || fail "setup_complete was not heard: $(<out)"
