#!/usr/bin/env bash
# Tests that the files of all earlier releases still open whole, and that the options, keywords and JSON
# fields of the last release still exist.
. "${0%/*}/../lib/tools/script-test.sh"
released=$root/tests/data/released
cd "$scratch" || exit 1
last=$released/0.8.0

"$root/tests/lib/tools/vocabulary.sh" "$orrery" >vocabulary.txt
expect_exit 0 env LC_ALL=C comm -23 "$last/vocabulary.txt" vocabulary.txt
expect_silent

# An option that takes a value ends with "=" in the list.
while IFS=: read -r command options; do
    # shellcheck disable=SC2086 # a command has up to two words
    expect_exit 0 "$orrery" $command --help
    grep -E '^ {2,6}-' out | sed -E 's/^ +//; s/  .*//; s/=[^ ]*/=/g' | tr -s ', ' '\n' >options.txt
    for option in $options; do
        grep -qxF -- "$option" options.txt || fail "orrery $command no longer takes $option"
    done
done <"$last/options.txt"

for old in "$released"/*/; do
    while read -r file lines; do
        expect_exit 0 "$orrery" export "$old/$file" --jsonl -
        [[ $(wc -l <"$scratch/out") -eq $lines ]] || fail "$file: not $lines lines"
        status=0
        [[ $old$file != */0.4.0/orders.orr ]] || status=4 # Some of its orders are refused, which it does not expect.
        expect_exit $status env -C "$root" "$orrery" run "$old/$file" # it may name a shipped trace
        expect_exit 0 "$orrery" diff "$old/$file" "$old/$file"
        ! has_program "$orrery-viz" || expect_exit 0 "$orrery" viz "$old/$file" --png picture.png
    done <"$old/records.txt"
done

tar -xzf "$released/0.1.0/disks.tar.gz"
for disk in dynamic child; do
    expect_exit 0 "$orrery" vhd convert $disk.vhd $disk.raw --to raw
    [[ $(sha256sum <$disk.raw) == "$(<"$released/0.1.0/dynamic.sha256")"* ]] || fail "$disk.vhd holds other bytes"
done

expect_same_fields() { # SCENARIO OLD-REPORT
    expect_exit 0 "$orrery" run "$root/$1" --json new.json
    expect_exit 0 jq -cs 'map([paths | map(strings)] | unique) | (.[0] - .[1])[]' "$2" new.json
    expect_silent
}

expect_same_fields tests/data/golden/cluster.yaml "$released/0.2.0/cluster.json"
for scenario in live-migration teach/converges; do
    expect_same_fields "scenarios/$scenario.yaml" "$released/0.1.0/${scenario#*/}.json"
done

expect_exit 0 env -C "$root" "$orrery" test scenarios/teach/converges.yaml --baseline "$released/0.2.0/baseline.json"
expect_exit 0 env -C "$root" "$orrery" fuzz scenarios/fuzz/migration.yaml --runs 2 --breed --resume "$released/0.3.0/fuzz.json"

# A search of 0.7.0 goes on, and its report is compared with a new run.
cp "$released/0.7.0/fuzz.json" resumed.json
expect_exit 0 env -C "$root" "$orrery" fuzz scenarios/fuzz/cluster.yaml --runs 1 --resume "$scratch/resumed.json" --json "$scratch/resumed.json"
expect_exit 0 jq -e '.scenarios[0].plans == 26' resumed.json
expect_same_fields scenarios/volumes/one-night.yaml "$released/0.7.0/night.json"
expect_exit 0 "$orrery" run "$root/scenarios/volumes/one-night.yaml" --since "$released/0.7.0/night.json"
tr -s ' \n' ' ' <"$scratch/out" | grep -qF 'Orrery 0.7.0 wrote it' || fail 'the comparison does not name the older version'

# ---- the files of the last release ----

# A recording shows the verdict and the figures of the report that was written with it, whatever a new run would give.
expect_as_written() { # RECORDING REPORT
    expect_exit 0 "$orrery" export "$1" --jsonl shown.jsonl --what 'judged.*,run.ends'
    # shellcheck disable=SC2016 # jq's variables
    expect_exit 0 jq -es --slurpfile written "$2" '$written[0] as $report | def all_of($kind): map(select(.record == $kind));
        (all_of("judged.run")[0].headline | startswith($report.verdict | ascii_upcase)) and
        (all_of("run.ends")[0] | [.time_ns, .events]) == [$report.simulated_ns, $report.events] and
        (all_of("judged.expectation") | map(.expectation)) == ($report.expectations | map(.text)) and
        (all_of("judged.actual") | map(.actual)) == ($report.expectations | map(.actual))' shown.jsonl
    expect_exit 0 "$orrery" diff "$1" "$1"
    expect_said "hash $(jq -r .run_hash "$2")"
    expect_exit 0 "$orrery" explain "$1"
    [[ $(head -n 1 out) == "$(jq -r '.verdict | ascii_upcase' "$2")"* ]] || fail "$1 is explained as $(head -n 1 out)"
}
expect_as_written "$last/night.orr" "$last/night.json"
expect_same_fields scenarios/volumes/one-night.yaml "$last/night.json"
expect_exit 0 "$orrery" run "$root/scenarios/volumes/one-night.yaml" --since "$last/night.json"
expect_said 'Orrery 0.8.0 wrote it'

# The packed run passed although a VM never came back.
expect_exit 0 "$orrery" unpack "$last/pack.zip" -o pack
expect_exit 0 "$orrery" check pack/s.yaml
expect_as_written pack/recorded/run.orr "$last/stays-down.json"
expect_said 'a was down for 5 min 50 s'

# Each metric of a baseline is read: one that is changed in the file has moved.
jq '.baseline[].metrics["move.rounds"] = 99' "$last/baseline.json" >moved.json
expect_exit 0 env -C "$root" "$orrery" test scenarios/live-migration.yaml --baseline "$last/baseline.json"
! grep -q 'in the baseline' out || fail "the run is not found in its baseline: $(<out)"
expect_exit 1 env -C "$root" "$orrery" test scenarios/live-migration.yaml --baseline "$scratch/moved.json" --tolerance 'move.rounds=10%'

# A search is merged with all its counts, and goes on after its last plan.
expect_exit 0 "$orrery" merge "$last/fuzz.json" --json merged.json
expect_exit 0 jq -es 'map(.scenarios | map([.plans, .checked, .failed, .injected])) | .[0] == .[1]' "$last/fuzz.json" merged.json
cp "$last/fuzz.json" resumed.json
expect_exit 0 env -C "$root" "$orrery" fuzz scenarios/fuzz/cluster.yaml --runs 1 --resume "$scratch/resumed.json" --json "$scratch/resumed.json"
expect_exit 0 jq -e '.scenarios[0] | .plans == 21 and .tried[-1].after == 20' resumed.json

# Another release may have run other plans under the same numbers, so its shard completes no campaign.
for shard in 1 2; do
    expect_exit 0 "$orrery" fuzz "$root/scenarios/fuzz/migration.yaml" --runs 2 --shard $shard/2 --json shard$shard.json
done
expect_exit 0 "$orrery" merge shard1.json shard2.json
jq '.orrery = "0.8.0" | .scenarios[].tried[].options |= sub("orrery=[^ ]* "; "")' shard2.json >old-shard2.json
expect_exit 4 "$orrery" merge shard1.json old-shard2.json

# An entry that matches nothing is named. It hides no other failure of its scenario, and the advised command adds that.
cp "$last/crash-baseline.json" known.json
echo '{nodes: {hv: {memory: 1GiB}}, vms: {db: {node: hv, memory: 1MiB}}, end: {at: 1s}, expect: [db.restarts == 1]}' >store.yaml
search=("$orrery" fuzz store.yaml --runs 1 --baseline known.json)
expect_exit 1 "$orrery" test store.yaml --baseline known.json
expect_said 'matched nothing: store.yaml: services the service store of died of SIGSEGV'
expect_said 'run orrery fuzz SCENARIO --write-baseline known.json'
expect_exit 1 "${search[@]}"
expect_said 'run this command again with --write-baseline known.json'
expect_exit 1 "${search[@]}" --write-baseline known.json
expect_exit 0 "$orrery" test store.yaml --baseline known.json
expect_exit 0 jq -es '.[0].findings == .[1].findings[:1]' "$last/crash-baseline.json" known.json

# The scenarios of an imported cluster load, and its two corrections outlast the next import.
expect_corrected() {
    for file in import/wex{,-host-dies,-patch-night,-site-lost}.yaml; do
        "$orrery" check --resolved "$file" >resolved.yaml 2>out || fail "$file does not load: $(<out)"
        expect_exit 0 "$PYTHON" -c 'import sys, yaml
world = yaml.load(open(sys.argv[1]), yaml.CBaseLoader)
print(world["lines"]["wan"]["rate"], world["vms"]["ERP-SQL01"]["failover"]["boot-time"])' resolved.yaml
        expect_said '200Mbit/s 3min'
    done
}
mkdir import && tar -xzf "$last/import.tar.gz" -C import && cp import/wex.yaml corrections.yaml
expect_corrected
expect_exit 0 env -C import "$orrery" import prod.json dr.json -o wex.yaml
cmp -s import/wex.yaml corrections.yaml || fail 'the import has changed the corrections'
expect_corrected

# ---- exported VMs ----

tar -xzf "$released/0.3.0/export.tar.gz"
cat >import.yaml <<END
networks: {lan: 1Gbit/s}
nodes: {node1: {memory: 64MiB, nics: [lan], disks: [1GiB]}}
vms: {web: {node: node1, from: web}}
timeline: [{at: 1s, apply-snapshot: {vm: web, name: installed}, as: undo}]
expect: [undo.outcome == succeeded, web.state == running, web.ledger.missing == 0, web.ledger.damaged == 0]
END
expect_exit 0 "$orrery" run import.yaml

# This saved memory has a configuration without limits or a processor.
tar -xzf "$released/0.4.0/dynamic-memory-export.tar.gz"
sed 's/web/elastic/g; s/installed/saved/' import.yaml >elastic.yaml
expect_exit 0 "$orrery" run elastic.yaml --json elastic.json
expect_exit 0 jq -e 'all(.orders[]; .sentence == "succeeded")' elastic.json

# Two PCs resume from saved memory. One has 10 of its 100 sweeps left, and one has a configured NIC.
tar -xzf "$released/0.3.0/pc-export.tar.gz"
cat >pc.yaml <<END
networks: {lan: 1Gbit/s}
nodes: {node1: {memory: 64MiB, nics: [lan], disks: [1GiB]}}
clients: {alice: {nics: [lan]}}
vms: {checker: {node: node1, from: checker}, responder: {node: node1, from: responder}}
timeline:
  - {at: 100ms, apply-snapshot: {vm: checker, name: saved}}
  - {at: 100ms, apply-snapshot: {vm: responder, name: saved}, as: undo}
  - {when: undo.end, ping: {from: alice, to: responder, every: 10ms}, as: pings}
end: {when: checker.exit-value == 0, at-most: 2s}
expect: [checker.exit-value == 0, checker.stopped < 600ms, pings.received > 3]
END
expect_exit 0 "$orrery" run pc.yaml
expect_said 'console of responder: 1 line'

# Three processors on the board hyper-v resume their work, and reach its digest without a boot.
tar -xzf "$released/0.3.0/hyper-v-export.tar.gz"
cat >hyper-v.yaml <<END
nodes: {node1: {memory: 64MiB, disks: [1GiB]}}
vms: {parallel: {node: node1, from: parallel, running: false}}
timeline: [{at: 10ms, apply-snapshot: {vm: parallel, name: saved}, as: undo}, {when: undo.end, power: {machine: parallel, do: power-on}}]
end: {when: parallel.exit-value == 0, at-most: 2s}
expect: [parallel.exit-value == 0]
END
expect_exit 0 "$orrery" run hyper-v.yaml
expect_said 'console of parallel: 3 lines'
expect_said 'digest b52e24a4'

# A 64-bit PC has 200 ms left of counting in R9 and XMM9, and stops if they disagree. A boot would take 800 ms.
tar -xzf "$released/0.4.0/pc-64-export.tar.gz"
cat >pc-64.yaml <<END
nodes: {node1: {memory: 64MiB, cpu: intel/haswell, disks: [1GiB]}}
vms: {counter: {node: node1, from: counter}}
timeline: [{at: 10ms, apply-snapshot: {vm: counter, name: saved}}]
end: {at: 600ms}
expect: [counter.exit-value == 0]
END
expect_exit 0 "$orrery" run pc-64.yaml

# The same program runs on a processor with features switched off. Its folder keeps them off, so its saved memory resumes.
cat >reduced.yaml <<END
nodes: {node1: {memory: 64MiB, cpu: amd/zen, disks: [1GiB]}}
vms:
  counter:
    node: node1
    memory: 4MiB
    guest: {machine: pc, cpu: amd/epyc, cpu-without: [adx, smap], clock: 1MHz, boot: {kernel: counter/kernel}}
timeline: [{at: 600ms, snapshot: {vm: counter, name: saved}}, {at: 610ms, export: counter}]
END
expect_exit 0 "$orrery" run reduced.yaml --export counter=reduced
expect_exit 0 grep -qF 'cpu-without: [adx, smap]' reduced/vm.yaml
resume=("$orrery" run pc-64.yaml --set nodes.node1.cpu=amd/zen --set vms.counter.from=reduced)
expect_exit 0 "${resume[@]}"
expect_exit 4 "${resume[@]}" --set 'vms.counter.guest.cpu-without=[adx, smap, aes]'
expect_said 'resumed:'
