# What the tests in tests/scripts/ share; they source it first:  . "${0%/*}/../lib/tools/script-test.sh"
#
# A script test prints nothing when all holds, a line "FAIL ..." for what does not, and a line "SKIP ..." when what it needs is
# not there. It exits with 1 if it has called `fail`, printed such a FAIL line or written to standard error, from whichever process.
# Orrery's lines of progress are no failure, and are not passed on.
# One that ends without having run a check says that it is skipped. A check is a statement that can call `fail`.
# It starts in the root of the tree, with
#   $B         the build directory
#   $scratch   a directory of its own, taken away at the end
#   $orrery    the program, or nothing while there is none
# shellcheck shell=bash
set -u
test_first_folder=$PWD
cd "$(dirname "${BASH_SOURCE[0]}")/../../.." || exit 1
B=${B:-build}
root=$PWD
# shellcheck source=tests/lib/tools/progress-line.sh
. tests/lib/tools/progress-line.sh
scratch=$(mktemp -d) || exit 1
test_state=$(mktemp -d) || exit 1
test_folders=("$scratch" "$test_state") test_exit_trap=
orrery=
[[ ! -x $B/orrery ]] || orrery=$(cd "$B" && pwd)/orrery
PYTHON=${PYTHON:-/usr/bin/python3}
# What the caller's environment says about asking and installing must not decide here, nor may made-up runs be kept as real ones.
unset CI YES NO_INSTALL GOLDEN_JSON MAKEFLAGS MAKELEVEL MFLAGS

# ---- the exit status: subshells and other programs report through files in $test_state ----

# Passes the lines of one output on, and notes those that begin with PREFIX. It ends with the line that end_test writes.
watch_output() { # NAME PREFIX
    { set +x; } 2>/dev/null
    local line LC_ALL=C
    builtin trap '' HUP INT PIPE TERM
    while IFS= read -r line || [[ -n $line ]]; do
        if [[ $line != "$test_state" && ! $line =~ $PROGRESS_LINE ]]; then
            [[ $line != "$2"* ]] || : >"$test_state/failed"
            printf '%s\n' "${line%"$test_state"}"
        fi
        [[ $line != *"$test_state" ]] || break
    done
    : >"$test_state/$1.ended"
}

end_test() { # STATUS
    local status=$1 limit=$((SECONDS + 600)) name
    [[ $status != 0 || -e $test_state/checked || -e $test_state/failed || -e $test_state/skipped ]] ||
        echo "SKIP ${0##*/}: it has checked nothing" 1<>"$test_state/out"
    for name in out err; do
        echo "$test_state" 1<>"$test_state/$name"
        until [[ -e $test_state/$name.ended ]] || ((SECONDS > limit)); do
            sleep 0.01
        done
    done
    [[ $status != 0 || ! -e $test_state/failed ]] || status=1
    rm -rf "${test_folders[@]}"
    builtin exit "$status"
}

on_exit() {
    local status=$?
    # shellcheck disable=SC2317 # The script's own trap may call it.
    exit() {
        ((BASHPID == $$)) || builtin exit "$@"
        end_test "${1:-$status}"
    }
    eval "(builtin exit $status) && :; $test_exit_trap"
    end_test "$status"
}

# Works like the builtin, but a script's own trap for EXIT runs within on_exit instead of replacing it.
trap() {
    local signal
    [[ ${1:-} != -- ]] || shift
    [[ $# != 1 || $1 == -* ]] || set -- - "$1"
    if ((BASHPID != $$ || $# < 2)) || [[ $1 == -[lp] ]]; then
        builtin trap "$@"
        return
    fi
    for signal in "${@:2}"; do
        if [[ ${signal^^} != @(EXIT|0) ]]; then
            # shellcheck disable=SC2064 # The caller has quoted it.
            builtin trap -- "$1" "$signal" || return
        elif [[ $1 == - ]]; then
            test_exit_trap=
        else
            test_exit_trap=$1
        fi
    done
}

mkfifo "$test_state"/{out,err} || exit 1
(watch_output out FAIL <"$test_state/out" 2>/dev/null &)
(watch_output err '' <"$test_state/err" >&2 2>/dev/null &)
if [[ $- == *x* ]]; then # A trace is no failure.
    exec {BASH_XTRACEFD}>&2
fi
exec >"$test_state/out" 2>"$test_state/err"
builtin trap on_exit EXIT

# ---- checks ----

# The line also reaches the user if the caller has redirected its output. With FAIL_FAST=1 the test ends here.
fail() { # WHAT, in words
    : >"$test_state/failed"
    echo "FAIL ${0##*/}: $*" 1<>"$test_state/out"
    [[ -z ${FAIL_FAST:-} ]] || exit 1
}

skip() { # WHY; ends the test
    : >"$test_state/skipped"
    echo "SKIP ${0##*/}: $*"
    exit 0
}

skip_part() { # WHAT AND WHY; the test goes on
    echo "SKIP part of ${0##*/}: $*"
}

# Tells whether to try all cases instead of a sample. A check of another kind belongs into a script of its own.
is_full_size() {
    [[ -n ${ORRERY_TEST_LONG:-} ]]
}

# Tells whether a part of the test can run, and names the program if it cannot.
has_program() { # NAME OR PATH
    type -P "$1" >/dev/null || ! skip_part "there is no ${1##*/}"
}

# Tells whether a part of the test can run Node.js, and says why if it cannot.
has_node() {
    local why
    why=$("$root/scripts/need-node.sh" 2>&1) || ! skip_part "$why"
}

# Repeats a command until it succeeds. A test waits for a state, never for a time; the limit only ends one that hangs.
await() { # COMMAND...
    local limit=$((SECONDS + ${AWAIT_SECONDS:-600}))
    until "$@"; do
        ((SECONDS < limit)) || ! fail "never came true: $*" || return 1
        sleep 0.02
    done
}

has_used() { # PROCESS CPU-SECONDS
    (($(ps -o cputimes= -p "$1") >= $2))
}

listens_at() { # UNIX-SOCKET
    socat -u /dev/null "UNIX-CONNECT:$1" 2>/dev/null
}

# Runs a command, keeps both outputs in $scratch/out, and says when it exits otherwise than expected.
expect_exit() { # CODE COMMAND...
    local expected=$1 code=0 began=$SECONDS
    shift
    "$@" >"$scratch/out" 2>&1 </dev/null || code=$?
    ((SECONDS == began)) || sed -i -E "/$PROGRESS_LINE/d" "$scratch/out"
    [[ $code -eq $expected ]] ||
        fail "exit $code instead of $expected: $* ($({ grep -am 20 '^FAIL' "$scratch/out"; tail -n 3 "$scratch/out"; } | tr '\n' '|'))"
}

# The last expect_exit printed this, perhaps wrapped over several lines.
expect_said() { # FIXED TEXT
    grep -qF -- "$1" "$scratch/out" || [[ $(tr -s ' \n\0' ' ' <"$scratch/out") == *"$1"* ]] ||
        fail "does not say '$1' but: $(head -n 5 "$scratch/out" | tr '\n' '|')"
}

expect_silent() {
    [[ ! -s $scratch/out ]] || fail "was to say nothing, but: $(head -n 5 "$scratch/out" | tr '\n' '|')"
}

# Builds the images of a scenario, and skips the script on a machine that cannot build any.
build_images() { # SCENARIO...
    local lacks
    "$orrery" image "$@" >"$scratch/built" 2>&1 && return
    lacks=$(grep -m 1 -E 'there is no |ORRERY_OFFLINE|user namespaces|apt (does not find|could not)|mmdebstrap could not' "$scratch/built")
    [[ -z $lacks ]] || skip "images cannot be built here: $lacks"
    fail "$(<"$scratch/built")"
}

# ---- whether anything was checked: `CONDITION || fail` leaves no trace if it holds, so the source is read ----

# Tells whether the statement at this line can call `fail`. A condition includes the first line of its branch.
is_check() { # FILE LINE
    local file=$1 line lines
    [[ $file == /* ]] || file=$root/$1
    [[ -f $file ]] || file=$test_first_folder/$1
    [[ -f $file ]] || return 1
    mapfile -t -s $(($2 > 0 ? $2 - 1 : 0)) -n 8 lines <"$file"
    for line in "${lines[@]}"; do
        [[ " ${line%% # *}" != *\ fail\ * ]] || return 0
        [[ $line == *[\|\&\\{] || $line == *'; then' ]] || break
    done
    return 1
}

# The trap runs before each command until the first check, and keeps the value of $_.
set -o functrace
builtin trap '{ test_last_word=$_; is_check "${BASH_SOURCE[0]:-}" $LINENO && : >"$test_state/checked" && builtin trap - DEBUG; : "$test_last_word"; } 2>/dev/null' DEBUG
