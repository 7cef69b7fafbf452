#!/usr/bin/env bash
# Keeps the docs equal to what the program prints.
#
# usage: scripts/docs.sh write [WHAT...]    rewrite what is out of date
#        scripts/docs.sh check [WHAT...]    list it; ends with "N passed, N failed"
#
# WHAT is `reference` (the generated pages and schemas; this runs no scenario), `timings` (the figures of
# bench/timings.json; this measures nothing) or the path of a page.
# The default is everything but accuracy.md and validation.md, which take half a minute.
#
# In a page, each line "$ COMMAND" of a block marked `console` is run, and its output replaces the
# lines below it. If the last of those is "...", only the first paragraph of the output is shown.
# Commands run as a user's do: with an installed Orrery, in an empty folder. A block marked `yaml` whose first line is
# "# NAME.yaml" is saved there under that name. A block marked `console checkout` runs a tool of the checkout, in the checkout.
set -u
cd "${BASH_SOURCE[0]%/*}/.." || exit 2
# shellcheck source=tests/lib/tools/progress-line.sh
. tests/lib/tools/progress-line.sh
orrery=$(realpath -m "${ORRERY:-build/orrery}")
mode=${1:-check}
shift
passed=0 failed=0

fail() { # PAGE WHY
    echo "FAIL $1: $2"
    failed=$((failed + 1))
}

# Compares a page with $scratch/page, or replaces it.
settle() { # PAGE
    if cmp -s "$scratch/page" "$1"; then
        passed=$((passed + 1))
    elif [[ $mode == write ]]; then
        install -D -m 644 "$scratch/page" "$1"
    else
        fail "$1" "out of date; make docs rewrites it"
    fi
}

generate() { # PAGE NAME
    if "$orrery" docs "$2" >"$scratch/page" </dev/null; then
        settle "$1"
    else
        fail "$1" "orrery docs $2 failed"
    fi
}

# Prints the --help of a command, and then that of each command which it lists.
print_help() { # HEADING_MARKS [WORD...]
    local marks=$1 help word
    shift
    help=$("$orrery" "$@" --help) || return
    # shellcheck disable=SC2016 # the backquotes are Markdown
    printf '\n%s orrery%s\n\n```text\n%s\n```\n' "$marks" "${*:+ $*}" "$help"
    [[ $* != serve ]] || print_help "$marks#" serve share || return
    [[ ${help%%$'\n'*} == *' COMMAND '* ]] || return 0
    [[ $# -eq 0 ]] || marks+='#'
    while read -r word; do
        print_help "$marks" "$@" "$word" </dev/null || return
    done < <(sed -nE '/^  orrery /d; s/^  ([a-z]+) .*/\1/p' <<<"$help")
}

generate_commands() {
    local page=docs/reference/commands.md
    # shellcheck disable=SC2016
    printf '%s\n' '# Commands' '' 'This is what `--help` prints for each command; `man orrery` has the same options. `make docs` generates this page.' >"$scratch/page"
    if print_help '##' >>"$scratch/page"; then
        settle "$page"
    else
        fail "$page" "a command has no --help"
    fi
}

generate_reference() {
    local name
    generate docs/reference/scenario.md scenario-index
    for name in $("$orrery" docs scenario-pages); do
        generate "docs/reference/scenario/$name.md" "$name"
    done
    generate docs/reference/hyper-v-differences.md differences
    generate docs/reference/caveats.md caveats
    generate_commands
    generate docs/reference/metrics.md metrics
    generate docs/reference/versions.md versions
    generate docs/reference/formats/inventory-columns.md inventory-columns
    generate docs/orrery.schema.json scenario-schema
    generate docs/report.schema.json report-schema
    generate docs/session.openrpc.json session
}

generate_timings() {
    local page
    for page in README.md docs/concepts/performance.md; do
        if bench/timing_pages.py <"$page" >"$scratch/page"; then
            settle "$page"
        else
            fail "$page" "its timings cannot be generated"
        fi
    done
}

print_output() { # COMMAND LAST_LINE_SHOWN FENCE
    local folder=$scratch/examples
    [[ $3 == console ]] || folder=.
    (cd "$folder" && PATH=$scratch/prefix/bin:$PATH bash -c "$1") >"$scratch/output" 2>&1 </dev/null
    sed -i -E "/$PROGRESS_LINE/d" "$scratch/output"
    sed -i -E "s,$scratch/prefix/(bin/../)?share/orrery/,,g" "$scratch/output"
    if [[ $2 == ... ]]; then
        sed '/^$/,$d' "$scratch/output"
        echo ...
    else
        cat "$scratch/output"
    fi
}

# Copies a page from standard input, with the output that its commands have now.
remake_page() {
    local line previous='' fence='' command='' file=''
    while IFS= read -r line; do
        if [[ -n $command && ($line == '```' || $line == '$ '*) ]]; then
            print_output "$command" "$previous" "$fence"
            command=''
        fi
        [[ -n $command ]] || printf '%s\n' "$line"
        if [[ $line == '```'* ]]; then
            fence=${line:3} file=''
        elif [[ $fence == console* && $line == '$ '* ]]; then
            command=${line:2}
        elif [[ $previous == '```yaml' && $line =~ ^#\ ([a-z0-9-]+\.yaml)$ ]]; then
            file=$scratch/examples/${BASH_REMATCH[1]}
            : >"$file"
        fi
        [[ -z $file ]] || printf '%s\n' "$line" >>"$file"
        previous=$line
    done
}

if [[ ! -x $orrery ]]; then
    echo "SKIP docs: $orrery is not there"
    echo "0 passed, 0 failed, 1 skipped"
    exit 0
fi
scratch=$(mktemp -d) || exit 2
trap 'rm -rf "$scratch"' EXIT
mkdir "$scratch/examples"
make -s install-program ORRERY= B="${orrery%/*}" PREFIX="$scratch/prefix" DESTDIR= || exit 2

if [[ $# -eq 0 ]]; then
    mapfile -t pages < <(grep -rl --include='*.md' --exclude=accuracy.md --exclude=validation.md '^```console' README.md docs | sort)
    set -- reference timings "${pages[@]}"
fi
for page in "$@"; do
    if [[ $page == reference ]]; then
        generate_reference
    elif [[ $page == timings ]]; then
        generate_timings
    elif remake_page <"$page" >"$scratch/page"; then
        settle "$page"
    else
        fail "$page" "cannot be read"
    fi
done
[[ $mode == write ]] || echo "$passed passed, $failed failed"
[[ $failed -eq 0 ]]
