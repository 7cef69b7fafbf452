#!/usr/bin/env bash
# Compiles a unit into one object. A unit is a generated C file that includes several source files, so that their
# headers are parsed only once (scripts/group-units.awk).
#
# usage: scripts/compile-unit.sh UNIT OBJECT COMPILER FLAG...
#
# If the compiler warns or fails, the unit's files are compiled one by one and joined. So each warning and error is
# about a file as it is written, and no file has to know the other files of its unit.
set -eu
unit=$1 object=$2
shift 2

files=() names=()
while IFS='"' read -r directive file _; do
    if [[ $directive == '#include ' ]]; then
        files+=("$file")
        names+=("-fmacro-prefix-map=./$file=$file") # __FILE__ stays the same
    fi
done <"$unit"

# -Wredundant-decls notices a private function of one file that would take the place of a public one in another.
# A local name may equal a private name of another file, so -Wshadow looks only at local names.
if "$@" "${names[@]}" -Werror -Wredundant-decls -Wno-shadow -Wshadow=local -c -o "$object" "$unit" 2>"${object%.o}.log"; then
    exit
fi

parts=$(mktemp -d)
trap 'rm -rf "$parts"' EXIT
for file in "${files[@]}"; do
    "$@" -MT "$object" -c -o "$parts/${file##*/}.o" "$file"
done
# The empty rules let make go on when one of the files is gone.
{ cat "$parts"/*.d && printf '%s:\n' "${files[@]}"; } >"${object%.o}.d"
ld -r -o "$object" "$parts"/*.o
