#!/usr/bin/env bash
# orrery-viz without a display: pictures, what it says of recordings that end early, and what it refuses; and orrery viz, which executes it.
. "${0%/*}/../lib/tools/script-test.sh"
[[ -x $B/orrery-viz ]] || skip "there is no orrery-viz (VIZ=0)"
viz=$(cd "$B" && pwd)/orrery-viz
unset DISPLAY WAYLAND_DISPLAY SDL_VIDEODRIVER
cd "$scratch" || exit 1
expect_exit 0 "$orrery" run "$root/tests/data/golden/small-migration.yaml" --record run.orr --record-pages all

size_of() { # PNG; "WIDTHxHEIGHT", from the header (PNG specification, 11.2.1)
    printf '%dx%d' "0x$(od -An -tx1 -j16 -N4 "$1" | tr -d ' ')" "0x$(od -An -tx1 -j20 -N4 "$1" | tr -d ' ')"
}

# The same picture every time, of the size that was asked for.
expect_exit 0 "$viz" run.orr --png a.png --at round:1 --size 800x600
expect_silent
expect_exit 0 "$orrery" viz run.orr --png b.png --at round:1 --size 800x600
cmp a.png b.png || fail "two pictures of one instant differ"
[[ $(size_of a.png) == 800x600 ]] || fail "a picture of $(size_of a.png)"
expect_exit 0 "$viz" run.orr --png b.png --at round:1 --size 800x600 --theme light
! cmp -s a.png b.png || fail "themes look the same"
expect_exit 0 "$viz" run.orr --contact-sheet sheet.png
[[ $(size_of sheet.png) == 1600x* ]] || fail "a contact sheet of $(size_of sheet.png)"
expect_exit 0 "$viz" run.orr --frames film --at 1s --until 1080ms --size 640x400
[[ $(cd film && echo *) == 'frame-00000.png frame-00001.png frame-00002.png' ]] || fail "frames: $(ls film)"

# An animation has ten frames a second, and at the window's pace it slows down for a short migration.
frames_of() { # WEBP
    grep -aoF ANMF "$1" | wc -l
}
expect_exit 0 "$viz" run.orr --animation real.webp --at 1s --until 1250ms --speed 1 --size 400x300
[[ $(frames_of real.webp) -eq 4 ]] || fail "250 ms at real time have $(frames_of real.webp) frames"
expect_exit 0 "$viz" run.orr --animation paced.webp --at 1s --until 1250ms --size 400x300
[[ $(frames_of paced.webp) -gt 10 ]] || fail "a paced migration has $(frames_of paced.webp) frames"
expect_exit 2 "$viz" run.orr --animation no.gif
expect_said 'must end with .webp'
expect_exit 2 "$viz" run.orr --animation no.webp --at 1s --until 0s
expect_said '--until lies before'
expect_exit 2 "$viz" run.orr --animation no.webp --speed 1/65536
expect_said 'more than 10 minutes'
[[ ! -e no.webp ]] || fail 'a refused animation was written'

# A recording that was cut, or damaged, is shown as far as it goes.
head -c $(($(stat -c %s run.orr) * 2 / 3)) run.orr >cut.orr
expect_exit 0 "$viz" cut.orr --png cut.png --at start
expect_exit 0 "$viz" run.orr --png whole.png --at start
! cmp -s cut.png whole.png || fail "nothing says that the recording was cut"

# What it refuses, and how it says so.
while IFS='|' read -r words said; do
    # shellcheck disable=SC2086 # several arguments
    expect_exit 2 "$viz" $words
    expect_said "$said"
done <<'CASES'
|a recording is needed
none.orr --png x.png|none.orr
film/frame-00000.png --png x.png|film/frame-00000.png
run.orr run.orr run.orr|at most two recordings
run.orr|there is no display to open a window on; --png OUT writes a picture instead
run.orr --png no/where.png|no/where.png: No such file or directory
run.orr --png x.png --at 1h|outside of the run
run.orr --png x.png --at round:7|none with number 7
run.orr --png x.png --at failure|nothing failed
run.orr --png x.png --size 800|--size 800: width and height are needed
run.orr --png x.png --theme blue|dark, light or print
run.orr --speed 3|a power of two
run.orr --frames film --every 0s|greater than zero
run.orr --pause-at noon|round or step
CASES
[[ ! -e x.png ]] || fail "a refused picture was written"
expect_exit 2 env ORRERY_FONTS=/nowhere "$viz" run.orr --png x.png
expect_said 'fonts-dejavu-core'
if [[ -e /dev/full ]]; then
    expect_exit 2 "$viz" run.orr --png /dev/full
    expect_said 'No space left on device'
    [[ -c /dev/full ]] || fail "a failed write took the device away"
fi

# A scenario is run for the window. What is wrong with it is said once, and nothing is left behind.
export TMPDIR=$scratch
expect_exit 0 "$orrery" viz "$root/tests/data/golden/small-migration.yaml" --record kept.orr --keep-running --seed 2 --png scenario.png --size 640x400
expect_said 'PASS  web moved node1 -> node2'
expect_said 'seed 2'
[[ -s scenario.png && -s kept.orr ]] || fail "no picture, or no recording"
# An instant that lies ahead while the run has just begun.
expect_exit 0 "$orrery" viz "$root/scenarios/live-migration.yaml" --png late.png --at round:9 --size 640x400
echo 'name: [' >wrong.yaml
expect_exit 2 "$orrery" viz wrong.yaml
expect_said 'wrong.yaml:2:1: not YAML'
# A recording that was there stays until another run takes its place.
cp run.orr earlier.orr
expect_exit 2 "$orrery" viz wrong.yaml --record earlier.orr
cmp run.orr earlier.orr || fail "a wrong scenario cost an earlier recording"
expect_exit 0 "$orrery" viz "$root/tests/data/golden/small-migration.yaml" --record earlier.orr --seed 3 --keep-running --png again.png
! cmp -s run.orr earlier.orr || fail "the window was shown an earlier run"
# Pictures are of the whole run, without a word about it: the one of its end, and its status.
expect_exit 1 "$orrery" viz "$root/tests/data/golden/small-migration.yaml" --set 'expect.0=move.rounds == 99' --at end --contact-sheet sheet.png --record whole.orr
expect_exit 0 "$viz" whole.orr --at end --contact-sheet again.png
cmp sheet.png again.png || fail "a picture of a run that had not ended"
# Of several runs one has to be chosen.
cat >varies.yaml <<YAML
extends: $root/tests/data/golden/small-migration.yaml
vary: {seed: [1, 2]}
seed: \$seed
YAML
expect_exit 2 "$orrery" viz varies.yaml --png none.png
expect_said 'these are 2 runs, and one can be shown; choose it, as in --cell seed=1'
expect_exit 0 "$orrery" viz varies.yaml --cell seed=2 --png one.png
[[ ! -e none.png && -s one.png ]] || fail "pictures of a file that varies: $(ls ./*.png)"
# Without the program beside it, or in PATH, it says what to do.
mkdir alone && cp "$orrery" alone/orrery
expect_exit 2 env PATH=/nowhere alone/orrery viz run.orr
expect_said "run 'make window'"
