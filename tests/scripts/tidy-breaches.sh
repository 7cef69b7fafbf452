#!/usr/bin/env bash
# Tests that the tree has no stray file and no banned form, and scripts/check-tidy.py finds each
# kind of both. Tests the same for names of metrics and scripts/check-metric-names.py.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
tree=$scratch/tree

expect_exit 0 "$PYTHON" scripts/check-tidy.py
[[ ! -s $scratch/out ]] || skip_part "$(tail -n 1 "$scratch/out")"

plant() { # FILE TEXT
    mkdir -p "$(dirname "$tree/$1")"
    printf '/* first line */\n%s\n' "$2" >"$tree/$1"
}

# Each row has a line of code and what the check says of it. It is planted in every layer.
while IFS='|' read -r code said; do
    mapfile -t layers < <(scripts/folders.sh program layer)
    for layer in "${layers[@]}"; do
        plant "$layer/a.c" "$code"
    done
    expect_exit 1 "$PYTHON" scripts/check-tidy.py "$tree"
    for layer in "${layers[@]}"; do
        [[ $layer == language && $said == *offset ]] || expect_said "$layer/a.c:2: $said"
    done
done <<'CASES'
use(arguments + key->offset);|a key is read by its offset
use(schema_key_find(map, "vm")->offset);|a key is read by its offset
use(strstr(scenario->expect[i].text, ".node"));|the text of an expectation is searched
use(strstr(item->when->text, name));|the text of an expectation is searched
use(strcmp(action_of(item)->word, "backup"));|an action is known by its word
extern const struct action action_backup;|an action is known by its address
const struct scenario_parts *lists[] = {&fault->links, &fault->machines};|the targets of a fault are listed
use(heartbeat->interval_ns * heartbeat->lease_threshold);|the length of a lease is computed
pid_t child = fork();|a process is forked
static int least(int x, int y) { return x < y ? x : y; }|a private minimum or maximum
best = is_better ? each : best;|a conditional expression assigns a variable to itself
CASES

plant report/account_new.c 'use(strchr(words, 59));'
plant report/report_new.c 'use(strstr(sentence->text, "down"));'
plant testbed/actions/action_new.c 'use(strncmp(facts->how, "refused", 7));'
expect_exit 1 "$PYTHON" scripts/check-tidy.py "$tree"
for file in report/account_new.c report/report_new.c testbed/actions/action_new.c; do
    expect_said "$file:2: a finished sentence is searched"
done

has_program git || exit 0
rm -rf "$tree"
git init -q "$tree"
strays=(log words/a.c report/report.c.orig)
for file in "${strays[@]}"; do
    plant "$file" ''
done
expect_exit 0 "$PYTHON" scripts/check-tidy.py "$tree" # Files that git does not track are the user's.
git -C "$tree" add --force .
expect_exit 1 "$PYTHON" scripts/check-tidy.py "$tree"
for file in "${strays[@]}"; do
    expect_said "$file: a stray file"
done

# Each row has a line of code, and the part of it that matches no metric, if any.
expect_exit 0 "$PYTHON" scripts/check-metric-names.py
expect_silent
tree=$scratch/names
plant checks/a.h 'bool asks(int part, const char *properties); struct shared { int a; const char *property; };'
while IFS='#' read -r code dead; do
    plant report/a.c "$code"
    expect_exit $((${#dead} > 0)) "$PYTHON" scripts/check-metric-names.py "$tree"
    [[ -z $dead ]] || expect_said "report/a.c:2: \`$dead\` matches no metric"
done <<'CASES'
asks(find(a, "other"), "?(replica.)@(health|age*)"); /* asks(a, "gone") */#
asks(a, is_short ? "away" : "absent");#absent
asks(a, "io.@(failed|" "lost*|queue)");#queue
static const struct { const char *word, *property; } rows[] = {{"a", "away"}, {"b", "aways"}};#aways
static const struct shared rows[] = {[1] = {0, "ledger.lost*"}};#ledger.lost*
static const char *const properties[] = {"lost", "found"};#found
CASES
