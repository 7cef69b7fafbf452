#compdef orrery orrery-viz
# Completion for zsh. Commands and options are read from --help, so they are always the program's own.
local -a asked found
asked=($words[1])
if [[ $service == orrery ]] && (( CURRENT > 2 )); then
    asked+=($words[2])
    [[ $words[2] == (vhd|serve) ]] && (( CURRENT > 3 )) && asked+=($words[3])
fi
if [[ $words[CURRENT] == -* ]]; then
    found=(${(f)"$($asked --help 2>/dev/null | sed -nE 's/^  (-.,|   ) (--[a-z-]+)[^ ]* *(.*)/\2:\3/p')"})
    _describe option found
elif [[ $asked[-1] == serve ]]; then
    compadd san share
elif [[ ${asked[-1]:t} == (orrery|vhd) ]]; then
    found=(${(f)"$($asked --help 2>/dev/null | sed -nE '/^  orrery /d; s/^  ([a-z]+) +(.*)/\1:\2/p')"})
    _describe command found
else
    _files
fi
