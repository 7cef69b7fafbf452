"""Reads an assessment in a browser, and prints a line "FAIL ..." for what does not hold.

As a program, it checks the page of `orrery assess --html`. simulator_checks.py uses its functions for the simulator's page.

usage: assessment_checks.py PROGRAM SCRATCH      in the root of the tree
"""
import base64
import json
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

from browsers import Browser, Chromium

HOSTILE = "</script><!--<img src=x onerror=alert(1)>"
TABS = ("findings", "questions", "plan", "changes", "events", "limits")
# Lists what keeps a reader from using the shown view.
OBSTACLES = """(() => {
    const shown = [...document.querySelectorAll("#assessment *")].filter((each) => each.checkVisibility());
    const luminance = (colour) => colour.match(/[\\d.]+/g).slice(0, 3).map((each) => each / 255)
        .map((each) => each <= 0.04045 ? each / 12.92 : ((each + 0.055) / 1.055) ** 2.4)
        .reduce((sum, each, index) => sum + each * [0.2126, 0.7152, 0.0722][index], 0.05);
    const behind = (each) => getComputedStyle(each).backgroundColor.startsWith("rgba") ? behind(each.parentElement)
        : getComputedStyle(each).backgroundColor;
    const isFaint = (each) => [...each.childNodes].some((node) => node.nodeType === Node.TEXT_NODE && node.data.trim()) &&
        Math.abs(Math.log(luminance(getComputedStyle(each).color) / luminance(behind(each)))) < Math.log(4.5);
    const isNameless = (each) => each.matches("button, input, select, progress") && !each.ariaLabel &&
        !(each.matches("button") && each.textContent.trim());
    const page = document.documentElement;
    return [...shown.filter(isFaint).map((each) => `faint text in ${each.tagName}.${each.className}`),
            ...shown.filter(isNameless).map((each) => `${each.outerHTML} has no name`),
            ...page.scrollWidth > page.clientWidth ? ["the page is wider than the window"] : [],
            ...document.images.length > 0 ? ["a name has become an element"] : []];
})()"""


def expect(holds: object, what: str) -> None:
    if not holds:
        print(f"FAIL the assessment: {what}", flush=True)


def small_export(dvds: list[str] | None = None) -> str:
    """Returns the export of two hosts, one of whose two VMs has markup for a name. `dvds` are the images of the other VM."""
    export = json.loads(Path("tests/data/import/firm/west.json").read_text())
    export["warnings"] = []
    export["vms"][0]["dvds"] = dvds or []
    export["vms"][1]["name"] = HOSTILE
    return json.dumps(export)


def shown_text(browser: Browser, selector: str = "main") -> str:
    return str(browser.evaluate(f"document.querySelector({json.dumps('#assessment ' + selector)}).innerText")).replace("\xa0", " ")


def focused(browser: Browser) -> str:
    return str(browser.evaluate("document.activeElement.dataset.id ?? ''"))


def activate(browser: Browser, name: str) -> None:
    """Presses a button of the assessment with the keyboard."""
    browser.evaluate(f"[...document.querySelectorAll('[data-id]')].find((each) => each.dataset.id === {json.dumps(name)}).focus()")
    browser.press("Enter")


def check_views(browser: Browser, report: dict[str, Any]) -> None:
    """The findings are shown as the JSON has them, and the keyboard reaches each view."""
    def has(sentence: str) -> bool:
        return sentence.lower() in shown_text(browser).lower()

    findings = report["findings"]
    expect(has(report["headline"]) and HOSTILE in shown_text(browser), "the headline or a name is missing")
    expect(findings and all(has(each["title"]) for each in findings), "a finding is missing")
    pins = browser.evaluate("[...document.querySelectorAll('main .drawing .number')].map((each) => Number(each.textContent))")
    expect(set(pins) == {each["number"] for each in findings}, f"the drawing has the numbers {pins}")

    mended = next(each for each in findings if each["remedy"] and each["remedy"]["commands"] and each["results"][0]["with_remedy"])
    for width, height in ((820, 1100), (1366, 650)):
        browser.resize(width, height)
        for name in (f"finding/{mended['key']}", *(f"tab/{tab}" for tab in reversed(TABS))):
            activate(browser, name)
            obstacles = browser.evaluate(OBSTACLES)
            expect(not obstacles, f"{name} at {width} pixels: {obstacles[:3]}")

    activate(browser, f"finding/{mended['key']}")
    expect(focused(browser) == "title", "the focus does not follow into a finding")
    row = mended["results"][0]
    expect(has(row["today"]["words"]) and has(row["with_remedy"]["words"]) and row["today"] != row["with_remedy"], "before or after is missing")
    expect(shown_text(browser, "main pre") == "\n".join(mended["remedy"]["commands"]), "the commands are changed")
    browser.press("Escape")
    expect(focused(browser) == f"finding/{mended['key']}", "the focus does not return to the list")


def sheets(browser: Chromium) -> int:
    paper = base64.b64decode(browser.call("Page.printToPDF", preferCSSPageSize=True)["data"])
    expect(re.search(rb"/MediaBox \[0 0 59[45][\d.]* 84[12]", paper), "the paper is not A4")
    return len(re.findall(rb"/Type /Page\b", paper))


def enlarged(report: dict[str, Any]) -> dict[str, Any]:
    """Returns the report with 64 hosts, a thousand VMs, and more findings than three sheets could have in detail."""
    layout, findings = report["layout"], report["findings"]
    hosts = [layout["hosts"][0] | {"name": f"h{i}", "label": f"h{i}"} for i in range(64 - len(layout["hosts"]))]
    vms = [layout["vms"][0] | {"name": f"v{i}", "host": hosts[i % len(hosts)]["name"]} for i in range(1000)]
    return report | {"layout": layout | {"hosts": layout["hosts"] + hosts, "vms": layout["vms"] + vms},
                     "findings": [findings[i % len(findings)] | {"number": i + 1, "key": f"k{i}"} for i in range(32)]}


def main() -> None:
    scratch = Path(sys.argv[2])
    (scratch / "west.json").write_text(small_export())
    subprocess.run([sys.argv[1], "assess", "west.json", "--quiet", "--json=report.json", "--html=assessment.html"], cwd=scratch, check=False)
    report, page = json.loads((scratch / "report.json").read_text()), scratch / "assessment.html"
    browser = Chromium(scratch)
    try:
        browser.open(page.as_uri())
        check_views(browser, report)
        expect(sheets(browser) <= 3, "it has more than three sheets")

        document = json.dumps(enlarged(report)).replace("<", "\\u003c")
        page.write_text(re.sub(r'(?<=type="application/json">)[^<]*', lambda _: document, page.read_text()))
        browser.open(page.as_uri())
        expect(browser.evaluate("document.querySelectorAll('main .host').length") == 64, "not all of 64 hosts are drawn")
        expect(not browser.evaluate(OBSTACLES) and sheets(browser) == 3, "a large cluster does not fit the screen or three sheets")

        urls = {event["request"]["url"] for event in browser.events_of("Network.requestWillBeSent")}
        expect(urls - {"data:,"} == {page.as_uri()}, f"it requests {urls}")
        errors = browser.events_of("Log.entryAdded") + browser.events_of("Runtime.exceptionThrown")
        expect(not errors, f"the console says: {errors[:3]}")
    finally:
        browser.close()


if __name__ == "__main__":
    main()
