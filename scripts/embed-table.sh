#!/usr/bin/env bash
# Prints a C file that holds files as bytes, and a table of them: TABLE, an array of struct STRUCT (name, bytes, length) that HEADER declares. A name is the
# file's without folder, and without ending unless --endings is given; an entry without a name ends the table.
#
# usage: scripts/embed-table.sh [--endings] HEADER STRUCT TABLE FILE...
set -u
has_endings=false
[[ $1 != --endings ]] || { has_endings=true && shift; }
header=$1 struct=$2 table=$3
shift 3
echo "#include \"$header\""
for file in "$@"; do
    name=${file##*/}
    $has_endings || name=${name%.*}
    echo "static const unsigned char bytes_of_${name//[^a-z0-9]/_}[] = {"
    od -An -v -t u1 "$file" | sed -E 's/ +([0-9]+)/\1, /g'
    echo '0};'
done
echo "const struct $struct $table[] = {"
for file in "$@"; do
    name=${file##*/}
    $has_endings || name=${name%.*}
    variable=bytes_of_${name//[^a-z0-9]/_}
    echo "    {\"$name\", $variable, sizeof $variable - 1},"
done
echo '    {0}};'
