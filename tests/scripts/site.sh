#!/usr/bin/env bash
# Tests that the site has every page, its reports and a search index, that no link is broken, and that it loads nothing from other hosts.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
type -P mkdocs >/dev/null || skip 'there is no mkdocs'

mkdir "$scratch/bad"
echo '<a href="gone.html"></a> <a href="#none"></a> <img src="https://example.org/a.png"> <p>[a](b.md)</p>' >"$scratch/bad/index.html"
[[ $("$PYTHON" tests/lib/tools/check-site.py "$scratch/bad" | wc -l) -eq 4 ]] || fail 'the checker misses a defect'

export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
reports=(migration patch-night) options=(--no-images)
! is_long "the report of a server's finding" || reports+=(finding) options=()
site=$scratch/site
expect_exit 0 scripts/site/build.py "${options[@]}" "$orrery" "$site"
"$PYTHON" tests/lib/tools/check-site.py "$site" 2>&1 | while read -r line; do fail "$line"; done

find docs -name '*.md' | sed 's/README\.md$/index.md/; s/md$/html/' | while read -r page; do
    grep -qF "\"$page\"" "$site/search/search_index.json" || fail "a search does not find $page"
done
for report in "${reports[@]}"; do
    grep -qF "href=\"reports/$report.html\"" "$site/docs/guides/runs/outputs.html" || fail "no link leads to $report.html"
done
