#!/usr/bin/env bash
# Tests a program that links a user's service with the library. The commands that it prints have its
# own name, and a crash of the service is not reported as a defect of Orrery.
# shellcheck disable=SC2016 # dollars name variables of scenarios
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
read -ra libraries < <(sed -n 's/^LIBS *:= *//p' "$root/Makefile")
! grep -qa __asan_init "$orrery" || skip 'a library with sanitizers needs its own compiler and flags'
B=${orrery%/*}
expect_exit 0 make B="${B#"$root"/}" library
cd "$scratch" || exit 1
build() { # PROGRAM
    expect_exit 0 gcc -I"$root" -o "$1" "$1.c" "$B/public/liborrery.a" "${libraries[@]}"
}

cat >frail.c <<'C'
#include <rt/service.h>
#include <stdlib.h>
#include <string.h>

static const struct rt_record_kind records[] = {{.name = "frail.began", .meaning = "It runs."}};

static int descend(volatile int depth)
{
    volatile char frame[256] = {0};
    return depth < 0 ? 0 : descend(depth + 1) + frame[0];
}

static void crash(struct rt *rt, void *context)
{
    const char *how = context;
    (void)!rt_sleep_until(rt, rt_now(rt) + 250000000);
    if (strcmp(how, "null") == 0) *(volatile int *)NULL = 1;
    if (strcmp(how, "stack") == 0) descend(0);
    if (strcmp(how, "abort") == 0) abort();
    RT_ASSERT(rt, strcmp(how, "assert") != 0);
    struct rt_vm *vm;
    if (rt_vm_find(rt, how, &vm) == RT_OK) (void)!rt_vm_pause(rt, vm);
}

static void run(struct rt *rt, const struct rt_service_settings *settings)
{
    struct rt_task *task;
    rt_record(rt, &records[0], NULL, "");
    if (rt_spawn(rt, "child", crash, (void *)settings->arguments, &task) == RT_OK) rt_detach(rt, task);
}

int main(int argc, char **argv)
{
    return orrery_main(argc, argv, &(struct rt_service){"frail", records, 1, run}, 1);
}
C
build frail
mv frail 'my frail'
scenario() { # HOW
    printf '%s\n' 'networks: {lan: 1Gbit/s}' 'nodes: {node1..node2: {memory: 1GiB, nics: [lan]}}' \
        "software: [{service: frail, machines: node2, arguments: \"$1\"}]" 'end: {at: 1s}' \
        'expect: [node2.frail.began == 1]'
}
scenario none >none.yaml
again=$('./my frail' run none.yaml --json - | jq -r .repeat.command)
expect_exit 0 sh -c "$again"

# The oracles skip their checks only for the VM that the service has changed.
{ scenario web && printf '%s\n' 'vms: {web: &vm {node: node2, memory: 1MiB}, db: *vm}' 'timeline: [{at: 1s, checkup: {}}]'; } >pauses.yaml
expect_exit 0 './my frail' run pauses.yaml --set end.at=10min --set 'expect=[node2.frail.began == 1, web.state == paused]' --json pauses.json
expect_exit 0 jq -e '[.oracles[] | select(.excuses == ["own-software"] and .verdict == "pass") | .name] == ["recovery", "bystander"]' pauses.json

for how in null stack abort assert; do
    scenario "$how" >"$how.yaml"
    for command in run test fuzz; do
        expect_exit 1 './my frail' "$command" "$how.yaml"
        expect_said "the service 'frail' crashed on node2 at 0.250 s: "
        expect_said "'./my frail' run "
        ! grep -qi defect "$scratch/out" || fail "$command calls $how a defect"
    done
    expect_exit 0 './my frail' debug "$how.yaml"
    expect_said 'at 0.250 s: '
    grep -qE '^ *node2 +child +has failed' "$scratch/out" || fail "debug does not stop at $how: $(head -n 3 "$scratch/out")"
    if has_program gdb && [[ $(uname -m) == x86_64 && $how != stack ]]; then
        expect_exit 0 gdb -nx -batch -ex "target remote | './my frail' debug $how.yaml --gdb" -ex bt
        expect_said ' in crash ('
    fi
done
{ scenario '$how' && echo 'vary: {how: [none, abort]}'; } >cells.yaml
expect_exit 1 './my frail' run cells.yaml
expect_said "the service 'frail' crashed"
expect_exit 1 './my frail' fuzz null.yaml --write-baseline known.json
if [[ $(uname -m) == x86_64 ]]; then
    expect_exit 0 './my frail' test null.yaml --baseline known.json
    # An entry stands for the crash in its own function. One without a function settles nothing.
    expect_exit 0 jq -e '.findings[0].function == "crash"' known.json
    jq '.findings[0].scenario = "*"' known.json >everywhere.json
    expect_exit 1 './my frail' test stack.yaml --baseline everywhere.json
    jq 'del(.findings[0].function)' known.json >old.json
    expect_exit 4 './my frail' test null.yaml --baseline old.json
    expect_exit 4 './my frail' fuzz null.yaml --baseline old.json
fi

# With no option, the fuzzer crashes a service between two writes, and again in its recovery.
cat >pair.c <<'C'
#include <rt/service.h>

static const struct rt_record_kind records[] = {{.name = "pair.began", .meaning = "It runs."}};

#define RETRY(call) \
    while ((err = (call)) != RT_OK && err != RT_NOT_FOUND) (void)!rt_sleep_until(rt, rt_now(rt) + 1000000)

static bool has(struct rt *rt, const char *key)
{
    enum rt_error err;
    uint32_t length;
    char byte;
    RETRY(rt_store_get(rt, key, &byte, 1, &length));
    return err == RT_OK;
}

static void recover(struct rt *rt)
{
    enum rt_error err;
    RETRY(rt_store_remove(rt, "intent", RT_FOREVER)); /* too soon */
    RETRY(rt_store_put(rt, "right", "", 1, RT_FOREVER));
}

static void run(struct rt *rt, const struct rt_service_settings *settings)
{
    enum rt_error err;
    rt_record(rt, &records[0], NULL, "");
    if (has(rt, "left")) {
        if (has(rt, "intent")) recover(rt);
        RT_ASSERT(rt, has(rt, "right"));
        return;
    }
    (void)!rt_sleep_until(rt, 500000000);
    RETRY(rt_store_put(rt, "intent", "", 1, RT_FOREVER));
    RETRY(rt_store_put(rt, "left", "", 1, RT_FOREVER));
    RETRY(rt_store_put(rt, "right", "", 1, RT_FOREVER));
    RETRY(rt_store_remove(rt, "intent", RT_FOREVER));
}

int main(int argc, char **argv)
{
    return orrery_main(argc, argv, &(struct rt_service){"pair", records, 1, run}, 1);
}
C
build pair
scenario none | sed 's/frail/pair/; s/== 1/>= 1/' >pair.yaml
expect_exit 1 ./pair fuzz pair.yaml --runs 2000 --fail-fast --artifacts twice --verbose
expect_said 'shrinks to 2 faults'
expect_said 'in: recover'
expect_said 'kinds of injection points'
expect_exit 1 ./pair run twice/*/minimal.yaml
sed 's/recover/renamed/' twice/*/minimal.yaml >renamed.yaml
./pair run renamed.yaml >"$scratch/out"
expect_said 'never reached'

# The example passes every command of its page that ends by itself.
cp "$root"/docs/example/* .
build counter
while read -r command; do
    expect_exit 0 sh -c "$command"
done < <(grep -oE '\./counter (run|test|fuzz) counter\.yaml[^`]*' "$root/docs/guides/testing/own-software.md" |
    if is_full_size; then cat; else sed 's/1\.\.100/1..5/; s/ fuzz / fuzz --runs 30 /'; fi)
if has_program "$orrery-viz"; then
    PATH=${orrery%/*}:$PATH expect_exit 0 ./counter viz counter.yaml --png counter.png
    expect_said 'repeat  ./counter run counter.yaml'
fi

# A scenario can expect that a coverage mark is reached, which does not change its run.
hash_of() { ./counter run counter.yaml "$@" | grep -o 'hash [0-9a-f]*$'; }
skips='expect=[reaches a copy skips a value]'
expect_exit 0 ./counter run counter.yaml --set "$skips"
expect_said 'first at'
[[ $(hash_of --set "$skips") == "$(hash_of --set 'expect=[]')" ]] || fail 'an expected probe changes the run'
expect_exit 1 ./counter run counter.yaml --set "$skips" --set 'timeline=[]' --set 'end={at: 1s}'
expect_said 'not reached'
expect_exit 2 ./counter check counter.yaml --set 'expect=[{reaches: a copy skips a valeu}]'
expect_said "'a copy skips a value'"

expect_exit 2 ./counter run counter.yaml --real --until 2s
expect_said "--real cannot run the software 'counter'"
