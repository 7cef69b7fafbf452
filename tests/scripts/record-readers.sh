#!/usr/bin/env bash
# Tests that the tree passes scripts/check-records.py, and that the script finds each kind of violation.
. "${0%/*}/../lib/tools/script-test.sh"

check=$root/scripts/check-records.py
expect_exit 0 "$PYTHON" "$check"
expect_silent

mkdir -p "$scratch"/tree/{vm,checks/judge}
cp "$root/vm/vm_records.h" "$scratch/tree/vm/"
# Columns: the body of a function that reads vm.gone | the expected message, if any
while IFS='|' read -r body said; do
    printf 'static void take(void *context, const struct record *record)\n{\n%s\n}\n%s\n' \
        "$body" 'READS(vm_record_kinds[VM_GONE], take)' >"$scratch/tree/checks/judge/reader.c"
    expect_exit $((${#said} > 0)) "$PYTHON" "$check" "$scratch/tree"
    [[ -z $said ]] || expect_said "$said"
done <<'CASES'
const struct vm_gone_fields *said = record_fields(record); use(said->was_running);|
const struct vm_runs_fields *said = record_fields(record); use(said->host);|
const struct vm_created_fields *said = record_fields(record); use(said->pages);|vm.gone has no `pages`
use(record->values[2]);|reader.c:3: a field is read by its position
use(strcmp(record->text, "off"));|a text is compared
use(record_says(record, "off"));|a word is spelt here
say(VM_GONE, RECORD_VALUES(vm_gone, .host = 1));|
say(VM_GONE, RECORD_VALUES(vm_runs, .host = 1));|vm.gone has other fields than vm_runs
say(VM_RUNS, (const int64_t[]){1, 2});|a record is written by position
CASES

# The check covers every layer.
for folder in $("$root/scripts/folders.sh" program layer); do
    mkdir -p "$scratch/tree/$folder"
    echo 'use(record->values[2]);' >"$scratch/tree/$folder/a.c"
    expect_exit 1 "$PYTHON" "$check" "$scratch/tree"
    expect_said "$folder/a.c:1: a field is read by its position"
done
