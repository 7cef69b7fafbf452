#!/usr/bin/env bash
# Pictures of the window in docs/, each from a real run. Behind a line
#   `orrery viz SCENARIO OPTION...` <!-- FURTHER OPTION... -->
# stands an image, which is what `orrery-viz` draws of a recording of that scenario with those options. With --mouse X,Y it comes from a window on a
# display (Xvfb) in which the mouse rests there. SCENARIO may also be a recording.
# Behind a line `orrery assess EXPORT... --html FILE` stands the first screen of that page (scripts/assessment-picture.py).
#
# usage: scripts/screenshots.sh write    paint those that are not current
#        scripts/screenshots.sh check    say which are not; ends with "N passed, N failed"
#
# Pictures say from which display list they were painted (the PNG's "Source"), and that is compared: fonts and libraries do not matter.
# With --animation the image is an animated WebP. Only its last frame is compared, which spares a check the encoding.
set -u
cd "${BASH_SOURCE[0]%/*}/.." || exit 2
. tests/lib/tools/window.sh
root=$PWD
mapfile -t pages < <(find docs -name '*.md' | sort)
orrery=$root/${B:-build}/orrery viz=$root/${B:-build}/orrery-viz
if [[ ! -x $viz ]]; then
    echo "SKIP screenshots: there is no orrery-viz (VIZ=0)"
    echo "0 passed, 0 failed, 1 skipped"
    exit 0
fi
scratch=$(mktemp -d) || exit 2
trap 'stop_display; rm -rf "$scratch"' EXIT

source_of() { # PNG
    grep -aoE 'display [0-9a-f]{16} [a-z]+' "$1" 2>/dev/null
}

# Paints $scratch/new. 1: it cannot; 2: there is no display for it.
paint() { # SCENARIO OPTION...
    local scenario=$root/$1 recording mouse='' cell=() output=--png options=(--size 1280x800 --text 13)
    recording=$scratch/${1%.yaml}.orr
    mkdir -p "${recording%/*}" || return 1
    [[ $1 != *.orr ]] || recording=$scenario
    shift
    while [[ $# -gt 0 ]]; do
        if [[ $1 == --mouse ]]; then
            mouse=$2
            shift
        elif [[ $1 == --cell ]]; then
            cell=(--cell "$2") recording=${recording%.orr}-$2.orr
            shift
        elif [[ $1 == --animation ]]; then
            output=$1
            shift
        else
            options+=("$1")
        fi
        shift
    done
    [[ -e $recording ]] || "$orrery" run "$scenario" "${cell[@]}" --quiet --record "$recording" --record-pages all >/dev/null ||
        [[ $? -eq 1 && $scenario == */explain/* ]] || return 1
    if [[ -z $mouse ]]; then
        "$viz" "$recording" "${options[@]}" "$output" "$scratch/new"
        return
    fi
    cd "$scratch" || return 1
    [[ -n $server ]] || start_display 1920x1200 || return 2
    open_window "$viz" "$recording" "${options[@]}" || return 1
    xdotool mousemove --window "$id" "${mouse%,*}" "${mouse#*,}"
    mv "$(picture_after)" new
    xdotool key q
    wait "$window"
    window=
    cd "$root" || return 1
}

passed=0 failed=0 skipped=0
while IFS= read -r line; do
    [[ $line =~ ^'`orrery '(viz|assess)' '([^\`]*)'`'(' <!-- '(.*)' -->')?$ ]] || continue
    command=${BASH_REMATCH[1]}
    read -ra arguments <<<"${BASH_REMATCH[2]} ${BASH_REMATCH[4]}"
    IFS= read -r line && IFS= read -r line # an empty line, and the image
    if [[ ! $line =~ ^!\[.+\]\((.*)\)$ ]]; then
        echo "FAIL docs: no image with a description behind: ${arguments[*]}"
        failed=$((failed + 1))
        continue
    fi
    picture=docs/pictures/${BASH_REMATCH[1]##*/}
    code=0 last_frame=()
    [[ $picture != *.webp ]] || last_frame=(--at end)
    if [[ $command == assess ]]; then
        scripts/assessment-picture.py "${1:-check}" "$scratch/new" "$orrery" "${arguments[@]}" </dev/null || code=1
    else
        paint "${arguments[@]}" "${last_frame[@]}" </dev/null || code=$?
    fi
    cd "$root" || exit 2
    if [[ $code -eq 2 ]]; then
        echo "SKIP $picture: Xvfb and xdotool are needed"
        skipped=$((skipped + 1))
    elif [[ $code -ne 0 ]]; then
        echo "FAIL $picture: cannot be painted"
        failed=$((failed + 1))
    elif [[ $(source_of "$scratch/new") == "$(source_of "$picture")" ]]; then
        passed=$((passed + 1))
    elif [[ ${1:-} == write ]]; then
        mkdir -p "${picture%/*}"
        [[ $picture != *.webp ]] || paint "${arguments[@]}" </dev/null || exit 1
        cp "$scratch/new" "$picture"
        echo "$picture"
    else
        echo "FAIL $picture: shows what is no longer drawn; make screenshots paints it anew"
        failed=$((failed + 1))
    fi
done < <(cat "${pages[@]}")
if [[ ${1:-} != write ]]; then
    [[ $skipped -eq 0 ]] && echo "$passed passed, $failed failed" || echo "$passed passed, $failed failed, $skipped skipped"
fi
[[ $failed -eq 0 ]]
