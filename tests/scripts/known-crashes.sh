#!/usr/bin/env bash
# A baseline's entry for a crash matches only that crash, whatever its signal, and outlasts a build with symbols.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
[[ $(uname -m) == x86_64 ]] || skip 'gcc builds no programs for the guests'
has_program jq || exit 0

export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
cd "$scratch" && mkdir -p root/lib64 || exit 1
build() { gcc -o "root/$1" "${@:2}" "$root/tests/data/software/crashes.c"; }
build static -O1 -static || skip 'gcc links no static programs'
build dynamic -O2 -DPADDED
build stripped -O1 -static -s
build restripped -O1 -DPADDED -s
cp "$(gcc -print-file-name=libc.so.6)" /lib64/ld-linux-x86-64.so.2 root/lib64

hows=(store handled strlen memcpy call divide trap bus abort die assert)
world() { # PROGRAM WHERE [HOW...]
    local how chosen=("${@:3}")
    printf '%s\n' 'nodes: {node1: {memory: 1GiB}}' 'images: {toy: {folder: root}}' 'end: {at: 2s}' \
        'vms:' '  db:' '    node: node1' '    memory: 96MiB' '    guest:' '      image: toy' '      services:'
    for how in "${chosen[@]}"; do
        echo "        $how: LD_LIBRARY_PATH=/lib64 exec /$1 $how $2"
    done
} >store.yaml
search() { expect_exit "$1" "$orrery" fuzz store.yaml --jobs 1 --runs 1 --no-shrink --json found.json "${@:2}"; }
check() { expect_exit "$1" "$orrery" test store.yaml --jobs 1 --baseline "$2"; }
expect_json() { # FILE JQ-FILTER EXPECTED
    [[ $(jq -c "$2" "$1") == "$3" ]] || fail "$1: $2 is $(jq -c "$2" "$1") instead of $3"
}
expect_all_new() { # BASELINE
    search 5 --baseline "$1"
    expect_json found.json '.scenarios[0].findings | [length, any(.known or .doubt)]' "[${#hows[@]},false]"
}

# ---- with symbols ----

world static 1 "${hows[@]}"
build_images store.yaml
search 5 --write-baseline known.json
expect_json known.json '[.schema, (.findings | length, (map(.function) | unique))]' \
    "[2,${#hows[@]}"',["die from parse_request","parse_request","parse_request from main"]]'

# The text of an assertion is part of its cause, and names the program.
jq 'del(.findings[].cause)' known.json >any-cause.json
world dynamic 1 "${hows[@]}"
check 0 any-cause.json
world dynamic 2 "${hows[@]}"
expect_all_new any-cause.json
expect_exit 5 "$orrery" merge found.json --baseline any-cause.json

# A known crash hides no later one of its run.
world static 12 store
check 5 known.json

# It hides no other kind of violation either, but that counts only once the crash is known.
later() { # COMMAND-OF-STORE FURTHER-KEYS-OF-THE-GUEST
    world static 1
    printf '%s\n' "        store: {run: '$1', ready: test -e /run/up}" "$2" >>store.yaml
}
once='[ -e /run/crashed ] || { touch /run/crashed; exec /static store 1; }'
for other in "        other: {run: 'sleep 1; exit 3', may-fail: never}" '      healthy: {run: "false", timeout: 2s}'; do
    later "$once; touch /run/up; exec sleep 999" "$other"
    rm -f later.json
    search 5 --write-baseline later.json
    expect_json later.json '.findings | length' 1
    check 5 later.json
    expect_said 'the finding failed: oracle services'
    search 5 --baseline later.json --write-baseline later.json
    check 0 later.json
done

# What follows plainly from the known crash is no new failure: the service stays down, and fails its guest's check.
later '[ -e /run/crashed ] && exit 3; touch /run/up /run/crashed; sleep 0.5; rm /run/up; exec /static store 1' \
    '      healthy: {run: "false", timeout: 2s}'
check 4 known.json
expect_said 'was not ready at the end'

# ---- without symbols ----

world stripped 1 "${hows[@]}"
search 5 --write-baseline stripped.json
check 0 stripped.json
world stripped 2 "${hows[@]}"
expect_all_new stripped.json

world restripped 1 store
check 4 stripped.json
expect_said 'of another build'
search 4 --baseline known.json --junit found.xml
grep -q '<failure' found.xml && fail 'JUnit calls a doubt a failure'
expect_exit 4 "$orrery" merge found.json

# ---- an entry of 0.8.0, which has no place ----

cp "$root/tests/data/released/0.8.0/crash-baseline.json" old.json
world static 1 store
check 4 old.json
expect_said 'run orrery fuzz store.yaml --write-baseline old.json'
search 4 --baseline old.json --write-baseline old.json
expect_json old.json '[.schema, (.findings[] | .function)]' '[2,"parse_request"]'
check 0 old.json

# ---- a crash without a place, and bad entries ----

printf '%s\n' 'extends: store.yaml' "vms: {db: {guest: {services: {store: exec /static store ''}}}}" \
    'timeline: [{when: db.ready, exec: {vm: db, run: killall -SEGV static}}]' >outside.yaml
jq '.findings[0].scenario = "*"' old.json >one.json
jq '.findings[0].function = "*"' one.json >all.json
expect_exit 4 "$orrery" test outside.yaml --baseline one.json
expect_said '"function": "*"'
expect_exit 0 "$orrery" test outside.yaml --baseline all.json
for change in '.function = 7' '.site = "store+0x10"'; do
    jq ".findings[0] |= ($change)" old.json >bad.json
    check 2 bad.json
    expect_said 'findings[0]: expected the place of a crash'
done
