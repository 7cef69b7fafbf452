#!/usr/bin/env bash
# Prints a C file that holds files as texts: report/html/report_html.css becomes `const char report_html_css[]`, which HEADER declares.
#
# usage: scripts/embed-texts.sh HEADER FILE...
set -u
echo "#include \"$1\""
for file in "${@:2}"; do
    name=${file##*/}
    echo "const char ${name//[^a-z0-9]/_}[] = {"
    od -An -v -t d1 "$file" | sed -E 's/ +(-?[0-9]+)/\1, /g'
    echo '0};'
done
