#!/usr/bin/env bash
# A run is no PASS if the thing that its timeline is about did not happen, and each output names that result.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
cd "$scratch" || exit 1

move='{at: 100ms, live-migrate: {vm: web, to: node2}, as: move}'
cut='fault: {link: node2/lan, down: true, for: 10ms}'
never='when: web.state == lost'

# The status, the timeline, further keys, options, and the result that the JSON has to have.
while IFS='#' read -r status timeline keys options result; do
    cat >it.yaml <<END
networks: {lan: 1Gbit/s}
nodes: {node1..node2: {memory: 64MiB, nics: [lan]}}
vms: {web: {node: node1, memory: 1MiB}}
timeline: [$timeline]
${keys//;/$'\n'}
END
    # shellcheck disable=SC2086
    expect_exit "$status" "$orrery" run it.yaml --json it.json --html it.html $options
    listed=$(jq -r '.results[] | "\(.kind) \(.name) \(.state) \(.required)"' it.json)
    grep -qxF "$result" <<<"$listed" || fail "[$timeline] has no result '$result'"
    [[ $status == 4 ]] || continue
    read -r kind name _ <<<"$result"
    for output in out it.html; do
        grep -q "the $kind $name was not judged" $output || fail "$output of [$timeline] does not name $name"
    done
done <<END
4#$move, {$never, $cut, as: cut}#end: {at: 1s}##fault cut not-judged true
4#$move, {at: 9s, $cut, as: cut}#end: {when: move.end, at-most: 1min}##fault cut not-judged true
4#$move, {$never, power: {machine: node2, do: crash}, as: cut}#end: {at: 1s}##fault cut not-judged true
4#{$never, live-migrate: {vm: web, to: node2}, as: move}#end: {at: 1s};expect: [web.state == running]##order move not-judged true
0#$move, {at: 9s, $cut, as: cut}#end: {at: 10s}#--until 1s#fault cut not-judged false
0#$move, {at: 9s, $cut, as: cut}#end: {at: 1s};accept: [unstarted-fault/cut]##fault cut not-judged false
0#$move, {$never, $cut, as: cut}, {at: 50ms, $cut}#end: {at: 1s};accept: [unstarted-fault/cut]##fault cut not-judged false
0#{at: 50ms, $cut}, {$never, live-migrate: {vm: web, to: node2}, as: move}#end: {at: 1s};expect: [web.state == running]##order move not-judged false
0#{at: 50ms, power: {machine: node2, do: crash}}, $move#end: {at: 1min};expect: [web.state == running]##order move failed false
0#$move#end: {when: web.state == lost, at-most: 1s};accept: [cut-short]##run  not-judged false
1#$move#end: {at: 1s};expect: [web.node == node1]##expectation web.node == node1 failed true
END

# The page's table of results has the reasons too.
grep -q 'class="note"[^>]*>it was node2' it.html || fail 'the table of results lacks a reason'
