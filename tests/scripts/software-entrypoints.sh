#!/usr/bin/env bash
# A Compose project whose workload is a container's command, the messages of the SDKs, and --require-assertions.
# shellcheck source=tests/lib/tools/script-test.sh disable=SC2016
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
type -P umoci >/dev/null || skip 'there is no umoci'
export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
cd "$scratch" && mkdir -p root/src root/opt/antithesis || exit 1

# Each container evaluates its $STORY.
cat >root/tell <<'END'
#!/bin/sh
file=sdk.jsonl
say() { echo "$1" >>"$ANTITHESIS_OUTPUT_DIR/$file"; }
set_up() { say '{"antithesis_setup": {"status": "complete"}}'; }
send() { say '{"antithesis_assert": {"assert_type": "'$1'", "message": "'$2'", "hit": '$3', "must_hit": '$4', "condition": '$5'}}'; }
declares() { send "$1" "$2" false "${3:-true}" false; }
asserts() { send "$1" "$2" true true "$3"; }
eval "$STORY"
exec sleep 100000
END
chmod +x root/tell
save() { # ARCHIVE
    tar -cf layer.tar -C root .
    jq -n --arg layer "sha256:$(sha256sum <layer.tar | cut -c 1-64)" \
        '{architecture: "amd64", os: "linux", rootfs: {type: "layers", diff_ids: [$layer]}, config: {Cmd: ["/tell"]}}' >config.json
    echo '[{"Config": "config.json", "Layers": ["layer.tar"]}]' >manifest.json
    tar -cf "$1" manifest.json config.json layer.tar
}
import() { # STORY-OF-THE-CLIENT [STORY-OF-THE-SERVER]
    jq -n --arg client "${1//$/\$\$}" --arg server "${2:-}" '{services: {server: {image: "it", environment: {STORY: $server}},
        client: {image: "it", environment: {STORY: $client}}}}' >compose.yaml
    expect_exit 0 "$orrery" new --from compose.yaml -fo it.yaml
}
flatten() {
    tr -s ' \n' ' ' <out >flat && mv flat out
}
short=(--set timeline.tests.workload.for=2s --set timeline.tests.workload.setup-timeout=5s)
save server.tar
import :
build_images it.yaml

# The status, the client's story, an assignment, and what the report says.
while IFS='#' read -r status story assignments said; do
    import "$story"
    read -ra settings <<<"$assignments"
    expect_exit "$status" "$orrery" run it.yaml --verbose "${short[@]}" "${settings[@]/#/--set=}"
    flatten
    expect_said "$said"
done <<'END'
0#sleep 3; set_up; sleep 1; asserts always sum true; sleep 2; asserts always sum false##client counts as their client
5#sleep 3; set_up; sleep 1.5; asserts always sum false##'sum' was false
4#declares always sum; set_up##reached no assertion
4#declares always last; set_up; asserts always sum true##cut off before it reached its check 'last'
0#declares always last; set_up; asserts always sum true#timeline.tests.workload.require-checks=false#although client was cut off
0#httpd -p 80; ping -c 1 server; declares always last; set_up; asserts always sum true##although client was cut off
0#declares always rare false; set_up##not reached, and optional
4#asserts always sum true##none reported `setup_complete`
0#asserts always sum true#timeline.tests.workload.setup-timeout=0s#2.00 s to work
4#set_up; asserts always sum true#end.at-most=2s#it had not ended when the run did
0#:##waiting in vain
0#:#end.at-most=3s accept=[cut-short]#no program uses an SDK
5#file=own.log; say 'plain text'; set_up; asserts always sum false##'sum' was false
5#set_up; file=own.log; say '{"a": 1}'; : >$ANTITHESIS_OUTPUT_DIR/$file; asserts always sum false; : >$ANTITHESIS_OUTPUT_DIR/$file##'sum' was false
0#file=own.log; set_up; sleep 1; grep -q complete $ANTITHESIS_OUTPUT_DIR/$file && asserts always kept true##always held kept
0#set_up; say '{"process": {"id": 1}}'#timeline.tests.workload.sdk-events=false#an operation while no workload
END
expect_exit 0 "$orrery" run it.yaml --verbose "${short[@]}"
! grep -q 'an operation' out || fail "an event is taken for an operation: $(<out)"

# ---- faults begin after the setup, and spare only a client ----
import 'sleep 3; set_up; asserts always sum true'
sed -i 's/^expect:$/  - {when: tests.set-up, as: probe, exec: {vm: server, run: "cut -d . -f 1 \/proc\/uptime"}}\n&\n  - probe.value >= 3/' it.yaml
expect_exit 0 "$orrery" run it.yaml "${short[@]}"
import 'sleep 3; set_up; while :; do if ping -c 1 -W 1 server; then asserts always reply true; else asserts always reply false; fi; sleep 0.2; done >/dev/null'
expect_exit 5 "$orrery" fuzz it.yaml "${short[@]}" --jobs 1 --runs 12 --faults network --fail-fast --no-shrink --json found.json
jq -e '.scenarios[0].findings[0] | .plan > 0 and .at_ns > 3e9 and (.scenario | test("servers: \\[.?server.?\\]"))' found.json >/dev/null ||
    fail "the search has not put its faults behind the setup: $(<out)"
import 'nc -l -p 7 & sleep 0.1; set_up'
expect_exit 0 "$orrery" run it.yaml "${short[@]}"
flatten
! grep -q 'their client' out || fail 'a container that listens counts as a client'

# ---- a server reports the setup, and its client begins after more than `for` ----
server='httpd -p 80; asserts always started true; declares always reply; set_up'
import 'sleep 4; while :; do ping -c 1 -W 1 server || asserts always reply false; asserts always reply true; sleep 0.2; done >/dev/null' "$server"
expect_exit 0 "$orrery" run it.yaml --verbose "${short[@]}"
flatten
expect_said 'always held reply'
expect_said 'a wait for their clients'
expect_exit 5 "$orrery" fuzz it.yaml "${short[@]}" --jobs 1 --runs 12 --faults network --fail-fast --no-shrink
import : "$server"
expect_exit 4 "$orrery" run it.yaml "${short[@]}"
flatten
expect_said 'its clients sent no packet'

# ---- an assertion that no plan meets; the catalog declares it ----
cat >root/src/check.py <<'END'
from antithesis.assertions import always_or_unreachable, sometimes
sometimes(False, "rare", {})
always_or_unreachable(True, "optional", {})
END
ln -s /src root/opt/antithesis/catalog
save server.tar
import '[ -s $ANTITHESIS_ASSERTION_CATALOG/python/assertion_catalog.json ] && set_up; asserts sometimes usual true'
build_images it.yaml
search=("$orrery" fuzz it.yaml "${short[@]}" --jobs 1 --runs 2 --faults network)
expect_exit 1 "${search[@]}" --require-assertions --junit unmet.xml
expect_said "to meet the assertion 'rare' failed"
! grep -qE 'optional|usual' out || fail "too many assertions are missed: $(<out)"
grep -q '<failure' unmet.xml || fail 'JUnit has no failure'
expect_exit 0 "${search[@]}" --require-assertions --shard 1/2 --json 1.json
expect_exit 0 "${search[@]}" --shard 2/2 --json 2.json
expect_exit 1 "$orrery" merge 1.json 2.json
expect_exit 4 "$orrery" merge 1.json
expect_exit 4 "$orrery" merge 2.json
jq 'del(.requires_assertions)' 1.json >plain.json
expect_exit 0 "$orrery" merge plain.json 2.json
expect_exit 1 "$orrery" merge plain.json 2.json --require-assertions
jq '.scenarios[0].coverage.probes["guests: rare"] = 1' 2.json >met.json
expect_exit 0 "$orrery" merge 1.json met.json --json all.json
expect_exit 0 "${search[@]}" --require-assertions --resume all.json

# ---- no setup is awaited unless something mentions the protocol ----
rm -r root/src root/opt
printf '#!/bin/sh\neval "$STORY"\nexec sleep 100000\n' >root/tell
save server.tar
import :
build_images it.yaml
while IFS='#' read -r status story said; do
    import "$story"
    expect_exit "$status" "$orrery" run it.yaml --verbose "${short[@]}"
    flatten
    expect_said "$said"
done <<'END'
0#:# ms on
0#sleep 3; orrery-report '{"antithesis_setup": {}}'#after `setup_complete`
4#sleep 1; orrery-report '{"anti''thesis_setup": {}}'#remove `setup-is-optional`
END
