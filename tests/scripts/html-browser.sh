#!/usr/bin/env bash
# The page of orrery run --html in a browser, from a file: no error and no request, nothing cut on a desk, a phone or paper, and what its script adds.
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
type -P chromium >/dev/null || skip 'no chromium'
cd "$scratch" || exit 1
expect_exit 0 "$orrery" run "$root/tests/data/golden/small-migration.yaml" --html page.html
expect_exit 0 "$orrery" run "$root/tests/data/golden/drain.yaml" --html drain.html

browser() { # OPTION...
    local as_root=()
    [[ $EUID -ne 0 ]] || as_root=(--no-sandbox)
    timeout 600 chromium --headless --disable-gpu --no-first-run --disable-background-networking "${as_root[@]}" \
        --user-data-dir="$scratch/profile" --enable-logging=stderr "$@" 2>browser.log
}

# The page as it is, and with all that it has for paper, each with the probe at its end.
with_probe() { # SCRIPT_BEFORE_IT [PAGE]
    awk -v before="$1" -v probe="$root/tests/lib/tools/html-probe.js" '
        /^<\/body>$/ { print "<script>//<![CDATA["; print before; while ((getline line <probe) > 0) print line; print "//]]></script>" }
        { print }' "${2:-page.html}"
}
with_probe '' >screen.html
with_probe '' drain.html >tables.html
with_probe 'window.onPaper = true;' | sed 's/@media print/@media all/' >paper.html
# 182 mm are what A4 leaves between the margins.
cat >frames.html <<'HTML'
<!DOCTYPE html><title></title><p id="said"></p>
<script>addEventListener("message", (event) => { said.append(event.data.join("\n") + "\n"); });</script>
<iframe src="screen.html" width="1100" height="900"></iframe>
<iframe src="screen.html" width="375" height="700"></iframe>
<iframe src="tables.html" width="375" height="700"></iframe>
<iframe src="paper.html" width="688" height="900"></iframe>
HTML
browser --window-size=1200,1000 --virtual-time-budget=5000 --dump-dom "file://$scratch/frames.html" >dom.html || fail "the browser exits with $?"
said=$(sed -n '/<p id="said">/,/<\/p>/p' dom.html | sed 's/<[^>]*>//g')
[[ $(grep -c '^done$' <<<"$said") -eq 4 ]] || fail "a frame did not come to its end: $(grep -a CONSOLE browser.log | head -n 3 | tr '\n' '|')"
grep -v -e '^done$' -e '^$' <<<"$said" | while read -r line; do
    fail "$line"
done
# The page forbids all requests to itself, so that one would be an error here.
grep -a CONSOLE browser.log | head -n 3 | while read -r line; do
    fail "the browser says: $line"
done

# On paper: A4, and few sheets.
browser --no-pdf-header-footer --print-to-pdf=page.pdf "file://$scratch/page.html" || fail "printing exits with $?"
pages=$(grep -ac '/Type /Page$' page.pdf)
[[ $pages -ge 2 && $pages -le 4 ]] || fail "$pages sheets"
grep -aq '/MediaBox \[0 0 59[45][0-9.]* 84[12]' page.pdf || fail "not A4: $(grep -a MediaBox page.pdf | head -n 1)"

# A change request has at most three sheets, also for many hosts. Its appendix is printed only while it is unfolded.
cat >night.yaml <<'END'
networks: {lan: 1Gbit/s}
nodes: {n1..n20: {memory: 64MiB, nics: [lan]}}
clusters: {c: {nodes: n*}}
vms: {v1..v20: {cluster: c, node: n1..n20, memory: 1MiB}}
timeline: [{at: 5s, patch: {cluster: c, reboot: 1s}}]
END
expect_exit 0 "$orrery" run night.yaml --html night.html
sed 's/<details class="appendix"/& open=""/' night.html >whole.html
for each in night whole; do
    browser --no-pdf-header-footer --print-to-pdf=$each.pdf "file://$scratch/$each.html" || fail "printing exits with $?"
done
pages=$(grep -ac '/Type /Page$' night.pdf) all=$(grep -ac '/Type /Page$' whole.pdf)
[[ $pages -ge 1 && $pages -le 3 && $all -gt 3 ]] || fail "a change request has $pages sheets, and $all with its appendix"
