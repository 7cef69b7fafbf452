#!/usr/bin/env bash
# The scenarios that README.md and the manual name exist, the index reaches every page, and the manual keeps to the field's terms.
# (scripts/docs.sh runs the commands whose output is shown.)
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"

# A file directly in tests/ belongs to the reader's own project.
mapfile -t files < <(grep -rohE --include='*.md' --exclude=commands.md '\b(scenarios|tests/[a-z]+)/[a-z0-9/-]+\.yaml' README.md docs | sort -u)
[[ ${#files[@]} -ge 20 ]] || fail "the manual names ${#files[@]} scenarios"
for file in "${files[@]}"; do
    [[ -e $file ]] || fail "$file is named in the manual, but does not exist"
done

for page in docs/*.md docs/{tutorials,guides/*,reference,concepts}/*.md docs/internals/README.md; do
    [[ $page == docs/README.md ]] || grep -qF "(${page#docs/}" docs/README.md || fail "docs/README.md does not link to $page"
done
for page in docs/internals/*.md; do
    [[ $page == */README.md ]] || grep -qF "(${page##*/}" docs/internals/README.md || fail "docs/internals/README.md does not link to $page"
done
for page in docs/reference/formats/*.md; do
    grep -qF "(${page#docs/reference/}" "${page%/*}.md" || fail "${page%/*}.md does not link to $page"
done
linked=$(grep -oE '\(docs/[A-Za-z0-9/-]+\.md' README.md | sort -u)
[[ $linked == *docs/README.md* ]] || fail 'README.md does not link to the index'

grep -rInE --exclude-dir=guests 'was away for|away longest|written meanwhile|promises more than|\bpatience\b|beyond measurements' \
    README.md docs scenarios tests/data/golden/*.txt | cut -c 1-160 | while read -r line; do
    fail "a paraphrase instead of the usual term: $line"
done
