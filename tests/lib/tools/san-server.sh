# An iSCSI target for script tests; they source it behind script-test.sh.
#
#   san_start [OPTION...]     begins `orrery serve san` at two ports that nobody uses; the options say which LUNs
#       $san $san_second      its addresses, ADDR:PORT
#       $san_name             the target's name
#       $san_said             the file with what it printed
#   san_stop [SIGNAL]         ends it; its exit code is in $san_code
# shellcheck shell=bash
san_name=iqn.2026-01.example.orrery:test
san_said=$scratch/san-said
san_pid=

san_start() {
    local try
    for try in {1..50}; do
        san=127.0.0.1:$((20000 + RANDOM % 10000)) san_second=127.0.0.2:${san#*:}
        : >"$san_said" # or what the server before it said would count
        "$orrery" serve san --name "$san_name" --state "$scratch/san-state" --listen "$san" --listen "$san_second" "$@" \
            >"$san_said" 2>&1 </dev/null &
        san_pid=$!
        until grep -q '^iscsi://' "$san_said"; do
            kill -0 "$san_pid" 2>/dev/null || break
            sleep 0.05
        done
        grep -q 'cannot listen' "$san_said" || break
    done
    kill -0 "$san_pid" 2>/dev/null || { fail "orrery serve san does not begin: $(tr '\n' '|' <"$san_said")"; exit; }
}

san_stop() {
    san_code=0
    [[ -z $san_pid ]] || { kill -"${1:-TERM}" "$san_pid"; wait "$san_pid" || san_code=$?; }
    san_pid=
}
trap 'san_stop 2>/dev/null' EXIT
