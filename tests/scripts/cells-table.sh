#!/usr/bin/env bash
# orrery run and orrery test of a scenario that varies: one table, the best cell, CSV and JSON, and outputs with the cell in their names.
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
cd "$scratch" || exit 1
cat >varies.yaml <<'YAML'
name: how fast, how large
vary: {rate: [100Mbit/s, 1Gbit/s], memory: [4MiB, 8MiB]}
networks: {wire: {rate: $rate, delay: 5us, kind: cable}}
nodes: {node1..node2: {memory: 1GiB, nics: [wire]}}
vms:
  toy:
    node: node1
    memory: $memory
    guest: {writers: [{pages: 1MiB, touch: 3000/s, order: sequential}]}
timeline:
  - {at: 100ms, live-migrate: {vm: toy, to: node2}, as: move}
expect:
  - move.total-time < 600ms
YAML
"$orrery" check varies.yaml >/dev/null 2>&1 || fail 'a scenario that varies is refused'

# What each cell comes to alone is what the table says, whatever ran beside it.
expect_exit 1 "$orrery" run varies.yaml --json table.json --csv table.csv --jobs 3
cp out table.txt
for jobs in 1 4; do
    "$orrery" run varies.yaml --jobs $jobs >again 2>&1
    cmp -s table.txt again || fail "--jobs $jobs prints another table"
done
"$PYTHON" "$root/tests/lib/tools/check-schema.py" "$root/docs/report.schema.json" table.json || fail 'table.json does not fit its schema'
"$PYTHON" - "$orrery" <<'CHECK'
import csv, json, shlex, subprocess, sys
table = json.load(open('table.json'))
rows = list(csv.DictReader(open('table.csv', newline='')))
cells = table['cells']
wanted = [(rate, memory) for rate in ('100Mbit/s', '1Gbit/s') for memory in ('4MiB', '8MiB')]
if [(cell['values']['rate'], cell['values']['memory']) for cell in cells] != wanted:
    print('FAIL cells are', [cell['cell'] for cell in cells])
if [(row['rate'], row['memory']) for row in rows] != wanted:
    print('FAIL rows are', rows)
best = None
for cell, row in zip(cells, rows):
    alone = subprocess.run([sys.argv[1], *shlex.split(cell['repeat']['command'])[1:], '--json', '-'], capture_output=True)
    report = json.loads(alone.stdout)
    del report['repeat'], cell['report']['repeat']
    if alone.returncode != cell['status'] or report != cell['report']:
        print('FAIL', cell['cell'], 'is another run alone')
    for metric in table['columns']:
        if str(report['metrics'].get(metric, '')) != row[metric]:
            print('FAIL', cell['cell'], metric, row[metric])
    if (row['verdict'], row['run_hash'], row['repeat']) != (cell['verdict'], report['run_hash'], cell['repeat']['command']):
        print('FAIL', row)
    downtime = report['metrics']['move.downtime_ns']
    if report['verdict'] == 'pass' and (best is None or downtime < best[0]):
        best = downtime, cell['cell']
if table['best'] != best[1] or [row['best'] for row in rows] != ['best' if cell['cell'] == best[1] else '' for cell in cells]:
    print('FAIL the best is', table['best'], 'in place of', best)
if {cell['verdict'] for cell in cells} != {'pass', 'fail'}:
    print('FAIL verdicts are', [cell['verdict'] for cell in cells])
lines = open('table.txt').read().splitlines()
if [line.split()[0] for line in lines[:5]] != ['rate', '100Mbit/s', '100Mbit/s', 'best', '1Gbit/s'] and best[1] == cells[2]['cell']:
    print('FAIL the table is', lines[:5])
failed = [cell['repeat']['command'] + '     hash ' + cell['report']['run_hash'] for cell in cells if cell['verdict'] != 'pass']
if [line[8:] for line in lines if line.startswith('repeat  ')] != failed:
    print('FAIL the repeat commands are', lines)
CHECK

# The formula is about the rounds of one run.
expect_exit 2 "$orrery" run varies.yaml --formula
expect_said 'choose a cell, as in --cell rate=100Mbit/s,memory=4MiB'

# `report` computes what expectations can, and `best` is given in words; columns for programs have their unit behind them.
{
    cat varies.yaml
    echo 'report: [max(move*.downtime), toy.node, {show: move.end - move.start, heading: took}, sum(move*.bytes-sent), move.end > 1s]'
    echo 'best: max sum(move*.bytes-sent)'
} >computed.yaml
expect_exit 1 "$orrery" run computed.yaml --json computed.json --csv computed.csv
expect_said ' took '
"$PYTHON" "$root/tests/lib/tools/check-schema.py" "$root/docs/report.schema.json" computed.json || fail 'computed.json does not fit its schema'
"$PYTHON" - <<'CHECK'
import csv, json
table = json.load(open('computed.json'))
rows = list(csv.DictReader(open('computed.csv', newline='')))
wanted = ['max(move*.downtime)_ns', 'toy.node', '(move.end - move.start)_ns', 'sum(move*.bytes-sent)', 'move.end > 1s']
if table['columns'] != wanted or list(rows[0])[2:7] != wanted:
    print('FAIL columns are', table['columns'], list(rows[0]))
for cell, row in zip(table['cells'], rows):
    metrics = cell['report']['metrics']
    values = [metrics['move.downtime_ns'], metrics['toy.node'], metrics['move.end_ns'] - metrics['move.start_ns'],
              metrics['move.bytes-sent'], int(metrics['move.end_ns'] > 10**9)]
    if [cell['shown'][name] for name in wanted] != values or [row[name] for name in wanted] != [str(value) for value in values]:
        print('FAIL', cell['cell'], 'shows', cell['shown'], row, 'in place of', values)
passed = [cell for cell in table['cells'] if cell['verdict'] == 'pass']
if table['best'] != max(passed, key=lambda cell: cell['shown']['sum(move*.bytes-sent)'])['cell']:
    print('FAIL the best is', table['best'])
CHECK

# A limit that goes with its row is no column, and nothing is best where the file says what is shown and not by what to compare.
sed "s/^vary:.*/vary: [{rate: 100Mbit\/s, memory: 4MiB, limit: 1s}, {rate: 1Gbit\/s, memory: 8MiB, limit: 99ms}]/; s/600ms/\$limit/" varies.yaml >limits.yaml
echo 'report: [{show: move.total-time, heading: took}]' >>limits.yaml
expect_exit 1 "$orrery" run limits.yaml
[[ $(head -n 1 "$scratch/out" | tr -s ' ') == ' rate memory took verdict' ]] || fail "with limits: $(head -n 1 "$scratch/out")"
! grep -q '^best' "$scratch/out" || fail 'a best cell that nobody asked for'

# exit | arguments | what is said
while IFS='|' read -r code arguments said; do
    # shellcheck disable=SC2086 # words
    expect_exit "$code" "$orrery" run varies.yaml $arguments
    expect_said "$said"
done <<'CASES'
1|--cell rate=100Mbit/s|8MiB
0|--cell rate=1Gbit/s,memory=4MiB|toy moved node1 -> node2
0|--cell memory=4MiB,rate=1Gbit/s|--cell rate=1Gbit/s,memory=4MiB --seed 1
0|--cell rate=1Gbit/s --csv -|rate,memory,move.downtime_ns,
1|--cell rate=100Mbit/s,memory=8MiB --cell rate=1Gbit/s|but it was
2|--cell rat=1Gbit/s|--cell rat=1Gbit/s: 
2|--cell rate=2Gbit/s|--cell rate=2Gbit/s: 
2|--cell rate=1Gbit/s,memory=4MiB --csv a.csv|--json has its metrics
2|--json a.out --csv ./a.out|named for two outputs
2|--csv absent/a.csv|absent/a.csv: No such file
2|--csv varies.yaml|is read by this run
2|--record absent/a.orr|absent/a.orr: No such file
2|--record a.orr --record-pages tyo|there is no VM 'tyo'
1|--csv /dev/full|/dev/full: No space left
2|--jobs 0|a whole number from 1 to 1024
CASES
expect_exit 2 "$orrery" run "$root/tests/data/golden/ping.yaml" --cell rate=1Gbit/s
expect_said 'does not vary'
expect_exit 2 "$orrery" run "$root/tests/data/golden/ping.yaml" --csv -
expect_said 'does not vary'
expect_exit 0 "$orrery" run varies.yaml --cell rate=1Gbit/s
[[ $(grep '^repeat' "$scratch/out") == "repeat  orrery run varies.yaml --cell rate=1Gbit/s,memory="?"MiB --seed 1     hash "* ]] || fail "where all passed: $(tail -n 3 "$scratch/out")"
expect_exit 1 "$orrery" run varies.yaml --quiet
expect_silent

# Outputs of single runs have the cell in their names, and the recordings repeat.
mkdir -p kept
expect_exit 0 "$orrery" run varies.yaml --cell rate=1Gbit/s --record kept/run.orr --pcap captures --quiet --json kept.json
[[ $(cd kept && printf '%s ' *) == 'run-rate=1Gbit-s,memory=4MiB.orr run-rate=1Gbit-s,memory=8MiB.orr ' ]] || fail "recordings are $(ls kept)"
[[ $(cd captures && printf '%s ' */*) == *'rate=1Gbit-s,memory=4MiB/node1-wire.pcap '* ]] || fail "captures are $(ls captures/*)"
expect_exit 0 "$orrery" run 'kept/run-rate=1Gbit-s,memory=8MiB.orr' --json again.json --quiet
[[ $(jq -r '.cells[1].report.run_hash' kept.json 2>/dev/null || "$PYTHON" -c 'import json; print(json.load(open("kept.json"))["cells"][1]["report"]["run_hash"])') == \
    "$("$PYTHON" -c 'import json; print(json.load(open("again.json"))["run_hash"])')" ]] || fail 'a recording of a cell is another run'

# In a suite each cell is a test of its own.
expect_exit 1 "$orrery" test varies.yaml --junit cells.xml --artifacts failed
expect_said 'PASS     varies.yaml [rate=1Gbit/s,memory=4MiB]'
expect_said 'FAIL     varies.yaml [rate=100Mbit/s,memory=8MiB]'
[[ -s failed/varies.yaml/rate=100Mbit-s,memory=8MiB/run.orr ]] || fail "artifacts are $(find failed -type f)"
expect_exit 0 "$orrery" test varies.yaml --filter '*rate=1Gbit/s*'
expect_said '2 passed, 0 failed'
[[ $(grep -c '<testcase ' cells.xml) -eq 4 && $(grep -c '<testsuite ' cells.xml) -eq 1 ]] || fail "JUnit of cells is $(head -c 400 cells.xml)"

# Cells may do different things; a column that one has is in the table.
cat >different.yaml <<'YAML'
vary: {what: {pings: [{at: 0s, ping: {from: a, to: b, count: 3}, as: it}], sends: [{at: 0s, tcp-bulk: {from: a, to: b, bytes: 1MiB}, as: it}], moves: [{at: 0s, live-migrate: {vm: toy, to: b}, as: it}]}}
networks: {wire: {rate: 1Gbit/s}}
nodes: {a: {memory: 1GiB, nics: [wire]}, b: {memory: 1GiB, nics: [wire]}}
vms: {toy: {node: a, memory: 4MiB}}
timeline: $what
YAML
expect_exit 0 "$orrery" run different.yaml --csv - --jobs 2
expect_said 'what,it.lost,it.longest-gap_ns,it.downtime_ns,it.total-time_ns,it.rounds,verdict'

# Each kind of harm gets a column, the worst kind first. Without `best`, neither a failed order nor more harm wins.
cat >harmed.yaml <<'YAML'
vary: [{room: 8GiB, hang: 1ms, rate: 1Gbit/s}, {room: 1GiB, hang: 1ms, rate: 10Gbit/s}, {room: 8GiB, hang: 2s, rate: 10Gbit/s},
       {room: 8GiB, hang: 9s, rate: 10Gbit/s}, {room: 8GiB, hang: 1h, rate: 10Gbit/s}]
networks: {lan: $rate}
nodes: {hv1: {memory: 8GiB, nics: [lan]}, hv2: {memory: $room, nics: [lan]}}
vms: {small: {node: hv1, memory: 4MiB}, big: {node: hv1, memory: 1GiB, guest: {content: {zero: 100%}}}}
timeline: [{at: 1s, drain: hv1, as: empty}, {at: 15s, fault: {machine: small, freeze: true, for: $hang}}]
end: {at: 30s}
accept: [failed-order, outage, still-down]
YAML
expect_exit 0 "$orrery" run harmed.yaml --json harmed.json
expect_said 'empty.duration   down at the end   longest outage   failed orders   verdict'
"$orrery" run harmed.yaml --set 'report=[{show: small.paused-for, heading: Away}]' --json away.json --quiet
"$PYTHON" "$root/tests/lib/tools/check-schema.py" "$root/docs/report.schema.json" harmed.json || fail 'harmed.json does not fit its schema'
"$PYTHON" - <<'CHECK'
import json
table, away = json.load(open('harmed.json')), json.load(open('away.json'))
rows = [[each['text'] for each in cell['figures'][-3:]] for cell in table['cells']]
if rows != [['-', '-', '-'], ['-', '-', '1'], ['-', '2.00 s', '-'], ['-', '9.00 s', '-'], ['1', '-', '-']]:
    print('FAIL the harms are', rows)
downtimes = [cell['shown']['longest-downtime_ns'] for cell in table['cells']]
if table['best'] != table['cells'][0]['cell'] or downtimes[0] < max(downtimes):
    print('FAIL the best is', table['best'], 'with the downtimes', downtimes)
if away['headings'] != ['Away'] or away['cells'][4]['figures'] != [{'text': '15.0 s (open)', 'open': True}]:
    print('FAIL the table has', away['headings'], away['cells'][4]['figures'])
CHECK
expect_exit 0 "$orrery" check harmed.yaml --json
expect_said '"cells": 5, "vms": 2, "sweeps": false'
cat >night.yaml <<'YAML'
networks: {lan: 1Gbit/s}
nodes: {hv1..hv3: {memory: 1GiB, nics: [lan]}}
clusters: {prod: {nodes: hv*}}
vms: {db: {cluster: prod, node: hv1, memory: 4MiB}}
timeline: [{at: 5s, patch: {cluster: prod, reboot: 10s}, as: night}]
YAML
expect_exit 0 "$orrery" run night.yaml --vary networks.lan=1Gbit/s,10Gbit/s
expect_said 'night.longest-pause   night.moved   night.duration'
"$orrery" run night.yaml --set 'timeline=[{at: 5s, fault: {machine: hv1, crash: true}}]' --set end.at=5min --vary clusters.prod.isolation=0s,240s >both
[[ $(grep -c '^caveat  .*db was down for' both) -eq 2 ]] || fail "different outages are called similar: $(cat both)"

# --vary gives the runs that --set gives, also beside cells in step, and the page links to the page of each.
expect_exit 1 "$orrery" run limits.yaml --vary networks.wire.delay=5us,2ms --vary seed=7,8 --html 'kept/a #1.html' --json option.json
"$PYTHON" - "$orrery" <<'CHECK'
import json, os, shlex, subprocess, sys, urllib.parse, xml.etree.ElementTree as tree
def hash_of(*words):
    return json.loads(subprocess.run([sys.argv[1], *words, '--json', '-'], capture_output=True).stdout)['run_hash']
cells = json.load(open('option.json'))['cells']
wanted = [(rate, delay, seed) for rate in ('100Mbit/s', '1Gbit/s') for delay in ('5us', '2ms') for seed in '78']
if [tuple(cell['values'][name] for name in ('rate', 'networks.wire.delay', 'seed')) for cell in cells] != wanted:
    print('FAIL the cells of --vary are', [cell['cell'] for cell in cells])
for cell, (rate, delay, seed) in zip(cells, wanted):
    by_set = hash_of('run', 'limits.yaml', '--cell', f'rate={rate}', '--set', f'networks.wire.delay={delay}', '--seed', seed)
    if not cell['report']['run_hash'] == by_set == hash_of(*shlex.split(cell['repeat']['command'])[1:]):
        print('FAIL', cell['cell'], 'is another run with --set, or when it is repeated')
page = tree.parse('kept/a #1.html')
links = [urllib.parse.unquote(urllib.parse.urlsplit(link.get('href')).path) for link in page.iterfind('.//{*}a')]
if len(set(links)) != 8 or not all(os.path.isfile('kept/' + link) for link in links):
    print('FAIL the page links to', links)
if len(page.findall('.//{*}tbody/{*}tr')) != 8 or page.find('.//{*}svg') is None:
    print('FAIL the page lacks rows, or its chart')
CHECK
while IFS='|' read -r code arguments said; do
    # shellcheck disable=SC2086 # words
    expect_exit "$code" "$orrery" run varies.yaml --cell memory=4MiB $arguments
    expect_said "$said"
done <<'CASES'
0|--vary rate=1Gbit/s,10Gbit/s|10Gbit/s
0|--vary rate=[1Gbit/s,10Gbit/s]|10Gbit/s
0|--vary rate=1Gbit/s --vary seed=1,2 --set expect=[toy.away<1s,max(move*.rounds)<99]|max(move*.rounds)
2|--vary seed|expected a path and its values
2|--vary seed=|expected a path and its values
2|--vary seed=1,1|stands here already
2|--vary seed=1,2 --vary seed=3,4|a later --vary replaces these values
2|--vary networks.wire.dleay=1us,2us|delay
2|--vary networks.wire.delay=1us,soon|--vary networks.wire.delay=1us,soon
CASES

# Stopped: the table of what was done, and the outputs whole.
sed 's/^expect:/  - {at: 0s, ping: {from: node1, to: node2, every: 1ms}}\nend: {at: 8000h}\nexpect:/' varies.yaml >long.yaml
"$PYTHON" -c 'import os, signal, sys
signal.signal(signal.SIGINT, signal.SIG_DFL)
os.execv(sys.argv[1], sys.argv[1:])' "$orrery" run long.yaml --json long.json >stopped 2>&1 &
pid=$!
await pgrep -P $pid >/dev/null
kill -s INT $pid
code=0
wait $pid || code=$?
[[ $code -eq 130 ]] || fail "SIGINT: exit $code: $(tail -n 2 stopped)"
[[ $(grep -c 'not run$' stopped) -eq 4 ]] || fail "SIGINT: prints $(cat stopped)"
"$PYTHON" "$root/tests/lib/tools/check-schema.py" "$root/docs/report.schema.json" long.json || fail 'long.json does not fit its schema'
