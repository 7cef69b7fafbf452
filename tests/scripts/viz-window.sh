#!/usr/bin/env bash
# The window as somebody uses it: every key, and all that the mouse can do. Pictures taken with P tell where an input led to: the instant is in the
# name, and the file says which display list it shows. What exactly each input changes is a matter of tests/viz/control.
. "${0%/*}/../lib/tools/script-test.sh"
. tests/lib/tools/window.sh
[[ -x $B/orrery-viz ]] || skip "there is no orrery-viz (VIZ=0)"
viz=$(cd "$B" && pwd)/orrery-viz
cd "$scratch" || exit 1
trap 'stop_display' EXIT
export ASAN_OPTIONS=detect_leaks=0 # libraries that SDL loads keep some memory
start_display 1400x900 || skip "Xvfb and xdotool are needed"
# Several VMs that move, and a fault.
sed 's|^timeline:|&\n  - {at: 500ms, fault: {link: node2/lan, loss: 1%, for: 100ms}}|' "$root/tests/data/golden/drain.yaml" >run.yaml
"$orrery" run run.yaml --quiet --record run.orr --record-pages all >out 2>&1
[[ -s run.orr ]] || fail "no recording: $(head -n 3 out)"

close_window() { # EXPECTED_CODE
    local code=0
    wait "$window" || code=$?
    window=
    [[ $code -eq $1 ]] || fail "exit $code instead of $1: $(cat errors)"
}

# Which display list is shown after some keys, and at which instant.
seen_after() { # KEY...
    local picture
    picture=$(picture_after "$@")
    [[ -s $picture ]] || fail "after $*: no picture"
    echo "$picture $(grep -aoE 'display [0-9a-f]{16}' "$picture")"
}

# A window takes its time to become larger or smaller: pictures are taken until one is as it should be.
is_back() { [[ $(seen_after) == "$start" ]]; }
is_other() { ! is_back; }

expect_back() { # WHAT SEEN
    [[ $2 == "$start" ]] || await is_back || fail "$1 does not lead back: $2, not $start"
}

expect_other() { # WHAT SEEN
    [[ -n $2 && $2 != "$start" ]] || await is_other || fail "$1 changes nothing"
}

open_window "$viz" run.orr --size 1200x800 --text 12 || fail 'the window does not open'
# A view stays until A lets the window follow the run again.
xdotool mousemove --window "$id" 2 2
start=$(seen_after Home l a)
for key in o l f s r; do
    expect_other "$key" "$(seen_after $key)"
    expect_back "$key a" "$(seen_after a)"
done
# From here on nothing follows the run: axes show all of it, and the mouse points at nothing.
xdotool key l Tab shift+Tab plus minus
xdotool mousemove --window "$id" 700 745 click --repeat 12 --delay 5 5 mousemove --window "$id" 2 2
start=$(seen_after Home)
[[ $start == run-0.000000s.png* ]] || fail "Home leads to $start"

# Each row: keys that change what is seen, and those that lead back.
while IFS='|' read -r there back; do
    # shellcheck disable=SC2086 # several keys
    expect_other "$there" "$(seen_after $there)"
    # shellcheck disable=SC2086
    expect_back "$there $back" "$(seen_after $back)"
done <<'KEYS'
Right|Home Escape
Down Down|Up Home Escape
shift+Right|shift+Left Home
Next|Prior Home
End|Home
plus|minus
KP_Add|KP_Subtract
Tab|shift+Tab
z|z
1|1
2|2
3|3
4|4
5|5
End m Home|Escape
F1|F1
question|Escape
ctrl+plus|ctrl+minus
ctrl+equal|ctrl+minus
F11|F11
ctrl+f l o s t Return|Escape
ctrl+f q p n Return|Escape
ctrl+f o k BackSpace Return|Escape
Right Return|Return Escape Home
KEYS

# Space plays from where it is, and stops.
has_moved() { [[ $(picture_after) != "$first" ]]; }
first=$(picture_after plus plus)
xdotool key space
await has_moved
xdotool key space
played=$(seen_after minus minus)
expect_other 'Space' "$played"
expect_back 'Home after playing' "$(seen_after Home)"

# The mouse: X,Y of a window of 1200 x 800, and what is done there.
mouse() { # WHAT XDOTOOL_ARGUMENT...
    local what=$1
    shift
    xdotool "$@" mousemove --window "$id" 2 2
    expect_other "$what" "$(seen_after)"
}
at() { # X Y
    echo "mousemove --window $id $1 $2"
}
# shellcheck disable=SC2046 # several arguments
{
    mouse 'a click on the axis of time' $(at 700 745) click 1
    first=$(seen_after)
    mouse 'a drag along it' $(at 700 745) mousedown 1 $(at 800 745) $(at 900 400) mouseup 1
    [[ $(seen_after) != "$first" ]] || fail 'a drag along the axis leads nowhere'
    expect_back 'Home' "$(seen_after Home)"
    mouse 'the wheel on the axis' $(at 700 745) click 4 click 4
    mouse 'more of it' $(at 700 745) click 5
    expect_back 'the wheel the other way' "$(xdotool $(at 700 745) click 5 click 5 click 5 $(at 2 2); seen_after Home)"
    mouse 'the wheel on the memory' $(at 60 420) click 4
    expect_back 'the wheel the other way' "$(xdotool $(at 60 420) click 5 click 5 $(at 2 2); seen_after)"
    mouse 'a click on an event' $(at 1080 450) click 1
    mouse 'a click on the help' $(at 1180 32) click 1
    expect_back 'leaving all' "$(seen_after Escape Escape Escape Home)"
}

xdotool windowsize --sync "$id" 500 400
[[ $(picture_after End) == run-* ]] || fail 'no picture of a small window'
xdotool key q
close_window 0

# A signal closes it, too.
open_window "$viz" run.orr --theme light --speed 4 --pause-at step --size 900x700 || fail 'the window does not open again'
kill -TERM "$window"
close_window 143

# A scenario is run while its window is open, which shows the newest instant; closing the window stops the run.
cat >long.yaml <<'YAML'
name: a long run
networks:
  lan: {rate: 1Gbit/s, delay: 5us}
clients:
  alice: {nics: [lan]}
  bob: {nics: [lan]}
timeline:
  - {at: 0s, ping: {from: alice, to: bob, every: 10us}, as: ping}
end: {at: 10h}
YAML
open_window "$orrery" viz long.yaml --record long.orr --size 800x600 || fail 'no window of a scenario'
hears_keys() { xdotool key p && grep -q '\.png$' said; } # not before its first picture
await hears_keys
first=$(picture_after)
await has_moved || fail "the window does not follow the run"
xdotool key q
close_window 0
! pgrep -f "$scratch/long|run long.yaml" >/dev/null || fail "the run goes on without its window"
