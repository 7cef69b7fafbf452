"""Uses the simulator's page in a browser, and prints a line "FAIL ..." for what does not hold.

usage: simulator_checks.py chromium|firefox BUILD SCRATCH [assessment]      in the root of the tree

The slow checks, among them assessments and axe-core, take over a minute. In Chromium they run only with that word, and then alone.
"""
import json
import os
import re
import shutil
import subprocess
import sys
import time
import zipfile
from pathlib import Path
from typing import Any, Callable

from assessment_checks import HOSTILE, TABS, activate, check_views, sheets, shown_text, small_export
from browsers import LEFT, RIGHT, Browser, Chromium, Firefox

BUILD, SCRATCH = Path(sys.argv[2]).resolve(), Path(sys.argv[3])
PATIENCE_SECONDS = int(os.environ.get("AWAIT_SECONDS", "600"))
MARKUP = "<img src=x onerror=alert(1)>"
SMALL = f"""name: '{MARKUP}'
networks: {{lan: 1Gbit/s}}
nodes: {{n1..n2: {{memory: 1GiB, nics: [lan]}}}}
vms: {{web: {{node: n1, memory: 8MiB, nics: [lan]}}}}
timeline:
  - {{at: 1s, live-migrate: {{vm: web, to: n2}}, as: move}}
end: {{at: 20s}}
expect: [move.outcome == succeeded]
"""
# These run quickly, and between them use every model and each kind of copy of the process.
COMPARED = ["teach/converges", "teach/five-rates", "cluster/patch", "proxmox/host-crashes", "volumes/vhdx", "volumes/coordinator-crashes",
            "shares/hard-and-soft", "replica/branch-office", "templates/two-node", "regress/lone-host-is-lost-around-a-hand-over"]
# Defines command(args, texts), which gives the page's own engine one command, and returns the status and the standard output.
COMMAND = """(async () => {
    const unpack = (name) => new Response(new Blob([Uint8Array.from(atob(document.querySelector(`script.${name}`).textContent),
        (each) => each.charCodeAt(0))]).stream().pipeThrough(new DecompressionStream("gzip"))).arrayBuffer();
    const program = await WebAssembly.compile(await unpack("engine"));
    const address = URL.createObjectURL(new Blob([await unpack("worker")], {type: "text/javascript"}));
    window.examples = JSON.parse(new TextDecoder().decode(await unpack("contents"))).examples;
    window.command = (args, texts) => new Promise((done) => {
        const worker = new Worker(address);
        let output = "";
        worker.onmessage = ({data}) => {
            if (data.kind === "end" || data.kind === "error") {
                worker.terminate();
                done([data.kind === "end" ? data.status : data.text, output]);
            }
            output += data.stream === 1 ? data.text : "";
        };
        const files = new Map(Object.entries(texts).map(([path, text]) => [path, new TextEncoder().encode(text)]));
        worker.postMessage({program, args, files});
    });
})()"""
# Notes what the page offers when it first shows provisional findings, because the next stage may come at any moment.
WATCH_PROVISIONAL = """new MutationObserver((_, observer) => {
    const root = document.querySelector("#assessment");
    if (root.querySelector(".row")) {
        observer.disconnect();
        const seen = {list: root.innerText, stored: Object.keys(localStorage).filter((key) => key.includes("january-assessment"))};
        root.querySelector(".row").click();
        document.body.dataset.first = JSON.stringify({...seen, finding: root.innerText});
        root.querySelector("[data-id=back]").click();
    }
}).observe(document.querySelector("#assessment"), {childList: true, subtree: true})"""
# A report's frame is closed to the page, so reports are audited as files.
AUDIT = """window.axe.run({iframes: false, preload: false, resultTypes: ["violations"]}).then(({violations}) => violations
    .filter(({impact}) => impact === "serious" || impact === "critical").map(({id, nodes}) => `${id} at ${nodes[0].target}`))"""
RESOURCES = [
    *({"type": "node", "id": f"node/{name}", "node": name, "status": "online", "maxmem": 8 << 30, "maxcpu": 4} for name in ("pa", "pb", "pc")),
    *({"type": "storage", "id": f"storage/{name}/nas", "node": name, "storage": "nas", "plugintype": "nfs", "shared": 1, "content": "images",
       "status": "available", "maxdisk": 64 << 30} for name in ("pa", "pb", "pc")),
    {"type": "qemu", "id": "qemu/100", "vmid": 100, "name": "db", "node": "pa", "status": "running", "maxmem": 128 << 20, "maxcpu": 1, "maxdisk": 1 << 30},
]


def expect(holds: object, what: str) -> None:
    if not holds:
        print(f"FAIL {sys.argv[1]}: {what}", flush=True)


def wait_until(holds: Callable[[], object], what: str) -> None:
    limit = time.monotonic() + PATIENCE_SECONDS
    while not holds():
        if time.monotonic() > limit:
            raise TimeoutError(f"never came true: {what}")
        time.sleep(0.1)


def write(name: str, text: str) -> Path:
    path = SCRATCH / "given" / name
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    return path


def hash_in(report: str) -> str:
    return str(re.findall(r"hash (\w{16})", report)[-1])


def native_hash(*words: object) -> str:
    return hash_in(subprocess.run([BUILD / "orrery", "run", *map(str, words)], capture_output=True, text=True, check=False).stdout)


class Page:
    def __init__(self, browser: Browser) -> None:
        self.browser = browser

    def load(self) -> None:
        self.browser.open((BUILD / "simulator.html").as_uri())
        wait_until(lambda: self.text("#status").startswith("Drop your cluster"), "the page is ready")

    def ask(self, selector: str, member: str) -> Any:
        return self.browser.evaluate(f"document.querySelector({json.dumps(selector)}).{member}")

    def text(self, selector: str) -> str:
        return str(self.ask(selector, "textContent"))

    def await_drawing(self) -> None:
        self.browser.evaluate("new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))")

    def click(self, selector: str, label: str = "") -> None:
        """Clicks the first visible element whose text begins with the label."""
        self.await_drawing()  # The editor gives its popups their places only then.
        x, y = self.browser.evaluate(f"""(() => {{
            const element = [...document.querySelectorAll({json.dumps(selector)})]
                .find((each) => each.checkVisibility() && each.textContent.startsWith({json.dumps(label)}));
            element.scrollIntoView({{block: "nearest"}});
            const box = element.getBoundingClientRect();
            return [box.x + Math.min(box.width / 2, 100), box.y + box.height / 2];
        }})()""")
        self.browser.drag([(int(x), int(y))])

    def finish(self) -> str:
        """Waits for the end of a task, and returns the status line."""
        wait_until(lambda: self.ask("#cancel", "hidden"), "the task ends")
        return self.text("#status")

    def press_button(self, label: str) -> str:
        self.click("button", label)
        return self.finish()

    def type(self, text: str) -> None:
        for key in text:
            self.browser.press(key)

    def set_value(self, selector: str, value: str) -> None:
        """Sets a menu, a date or a time, whose popups a headless browser does not show."""
        element = f"document.querySelector({json.dumps(selector)})"
        self.browser.evaluate(f"Object.assign({element}, {{value: {json.dumps(value)}}}).dispatchEvent(new Event('change'))")

    def pick(self, path: str) -> None:
        if path.startswith("scenarios/"):
            self.click("#open-examples")
            self.type(path)
            self.click("#example-list button")
        else:
            self.set_value("#files", path)

    def import_files(self, *paths: Path) -> str:
        """Imports through the dialog, and goes from the assessment, which it stops, to the scenarios."""
        self.click("#open-import")
        for path in paths:
            self.give(path)
        return self.confirm_import()

    def confirm_import(self) -> str:
        self.click("#start-import")
        said = self.finish()
        if not self.ask("#assessment", "hidden"):
            self.browser.evaluate("[...document.querySelectorAll('.banner button')].find((each) => each.textContent === 'Stop')?.click()")
            self.click("button", "Scenarios")
        return said

    def assessment(self, stem: str) -> Any:
        """Waits for the end of the assessment, and returns what the page has stored."""
        wait_until(lambda: not self.ask("#assessment", "hidden") and self.ask("#assessment", "querySelector('progress') === null"),
                   "the assessment ends")
        return json.loads(self.browser.evaluate(f"localStorage.getItem('orrery/file/{stem}-assessment.json')"))

    def give(self, path: Path) -> str:
        """Drops a file or a folder. Firefox's protocol can only choose files, so it gets a folder as an archive."""
        self.browser.evaluate("document.querySelector('#status').textContent = '?'")
        if isinstance(self.browser, Chromium):
            self.browser.drop_files([path])
        else:
            chosen = Path(shutil.make_archive(str(path), "zip", path)) if path.is_dir() else path
            self.browser.choose_files("#open-files", [chosen])
        wait_until(lambda: self.text("#status") != "?", "the page takes the files")
        return self.finish()

    def saved(self, label: str, name: str) -> Path:
        path = SCRATCH / name
        path.unlink(missing_ok=True)
        self.click("button", label)
        wait_until(lambda: path.exists() and path.stat().st_size > 0 and not list(SCRATCH.glob("*.part")), f"{name} is saved")
        return path

    def edit_end(self) -> None:
        if self.ask("#source", "hidden"):
            self.click("#toggle-editor")
        self.click("#editor")
        self.browser.press("End", control=True)

    def run_hash(self) -> str:
        return hash_in(self.text("#pane-output pre"))

    def display_list(self) -> str:
        self.await_drawing()
        return str(self.browser.evaluate("orrery.player ? orrery.player.displayList() : ''"))

    def await_text(self, words: str) -> None:
        wait_until(lambda: words in self.display_list(), f"the player says '{words}'")

    def correct(self, selector: str, typed: str) -> str:
        """Types a value over that of a guess, and returns the text of its row."""
        self.click(f"{selector} input")
        self.browser.evaluate("document.activeElement.select()")
        self.type(typed)
        self.browser.press("Enter")
        wait_until(lambda: "Checking" not in self.text(f"{selector} tr"), "a correction is checked")
        return self.text(f"{selector} tr")

    def violations(self) -> list[str]:
        if not self.browser.evaluate("'axe' in window"):
            source = (BUILD / "npm/node_modules/axe-core/axe.min.js").read_text()
            self.browser.evaluate(f"void (() => {{ {source}\n}})()")
        return list(self.browser.evaluate(AUDIT))

    def audit(self, screen: str) -> None:
        violations = self.violations()
        expect(not violations, f"axe-core finds on {screen}: {violations}")

    def place(self, pattern: str) -> tuple[int, int]:
        """Returns the middle of the first line of the player's display list that matches."""
        line = next(each for each in self.display_list().splitlines() if re.search(pattern, each))
        x, y, width, height = map(int, re.findall(r"(\d+),(\d+) (\d+)x(\d+)", line)[0])
        left, top = self.ask("canvas", "getBoundingClientRect().x"), self.ask("canvas", "getBoundingClientRect().y")
        return int(left + x + width / 2), int(top + y + height / 2)


def check_opening(page: Page) -> None:
    size = (BUILD / "simulator.html").stat().st_size
    expect(size <= 7_000_000, f"the page has {size} bytes")
    page.load()
    first = page.browser.evaluate("orrery.player.instant()")
    wait_until(lambda: page.browser.evaluate("orrery.player.instant()") > first, "the first migration plays")
    page.browser.press(" ")
    expect(page.browser.evaluate("getComputedStyle(document.activeElement).outlineStyle") == "solid", "the player's focus has no ring")
    page.browser.press("Tab")
    expect(page.browser.evaluate("document.activeElement.tagName") != "CANVAS", "Tab does not leave the player")


def check_small_player(page: Page) -> None:
    """A low or narrow browser hides nothing in the player."""
    browser = page.browser
    browser.resize(1366, 650)
    wait_until(lambda: re.match(r"display 1366x4\d\d", page.display_list()), "the player follows the browser's size")
    expect(re.search(r'(?ms)^zone hint [^\n]*"node1/lan: .*^zone node 1 ', page.display_list()), "a low browser has no host or no cable")

    browser.resize(740, 600)
    page.await_text("display 740x")
    expect(re.search(r'(?m)^text .*"web moved .* …"', page.display_list()), "the long verdict is not cut between words")
    page.ask("canvas", "focus()")
    browser.press("f", control=True)
    page.type("qzx")
    expect(re.search(r"(?m)^text .*qzx", page.display_list()), "the filter of Ctrl+F is invisible")
    for key in ("Escape", "F1"):
        browser.press(key)
    for words in ("mark this instant, and measure from it", "the same without a mouse", "quit"):
        x, y = page.place(f'"{words}"')
        expect(0 < x < 740 and 0 < y < page.ask("canvas", "getBoundingClientRect().bottom"), f"the help's '{words}' is outside the player")
    browser.press("Escape")
    browser.resize(1366, 768)
    page.await_text("display 1366x")


def check_first_orders(page: Page) -> None:
    """The first screen refuses a second migration, and tells of the harm that keys alone have ordered."""
    browser = page.browser
    browser.evaluate("orrery.player.begin({at: '15s'})")
    browser.drag([page.place(r"^zone vm 0 "), page.place(r"^zone node 1 ")])
    expect("web is already migrating" in page.display_list() and "boots" not in page.display_list(), "a migrating VM can be dragged")

    for key in ("End", "e", "ArrowRight", "ArrowDown", "Enter"):
        page.await_drawing()  # The keys choose among what is drawn.
        browser.press(key)
    expect(page.finish().startswith("FAIL"), f"the loss of node2 gives '{page.text('#status')}'")
    page.await_text("Before: PASS")
    browser.press("End")
    expect(re.search(r'(?m)^text text bold .*"web is down: ', page.display_list()), "the headline does not say that web is down")
    browser.press("z", control=True)
    wait_until(lambda: "what-if" not in page.text("#player-bar") and page.display_list(), "Ctrl+Z takes the order back")


def check_engine(page: Page) -> None:
    """The JSON of a run has its hash."""
    page.browser.evaluate(COMMAND)
    for path in (f"scenarios/{name}.yaml" for name in COMPARED):
        words = ["run", path, "--json", "-"]
        native = subprocess.run([BUILD / "orrery", *words], capture_output=True, text=True, check=False)
        texts = {str(each): each.read_text() for each in Path(path).parent.rglob("*.yaml")}
        own = page.browser.evaluate(f"window.command({json.dumps(words)}, {json.dumps(texts)})")
        expect(own == [native.returncode, native.stdout] and 'hash"' in native.stdout, f"{path} has another status or JSON than natively")


def check_menu(page: Page) -> None:
    """Only Firefox takes this time, because its step is in the long tier."""
    if isinstance(page.browser, Firefox):
        for path in page.browser.evaluate("Object.keys(window.examples)"):
            status, _ = page.browser.evaluate(f"window.command(['check', {json.dumps(path)}], window.examples)")
            expect(status == 0, f"the menu offers {path}, which the page cannot run")


def check_examples(page: Page) -> None:
    expect(page.ask("#source", "hidden"), "the editor is shown although nobody has asked for it")
    page.click("#open-examples")
    shown = "[...document.querySelectorAll('#example-list button')].filter((each) => each.checkVisibility()).map((each) => each.textContent)"
    lessons = page.browser.evaluate(shown)
    numbers = [int(each.partition(".")[0]) for each in lessons]
    expect(numbers == list(range(1, len(numbers) + 1)) and len(numbers) > 20, f"the lessons have the numbers {numbers}")
    expect(all("?" in each for each in lessons), "a lesson lacks its question")
    page.type("HOT page thousand")
    expect([each[:2] for each in page.browser.evaluate(shown)] == ["4."], "the search does not find one lesson")
    page.click("#example-list button")
    expect(page.finish().startswith("PASS") and "hot-page" in page.text("#player-bar"), "a lesson does not run when it is picked")


def check_votes(page: Page) -> None:
    """A cluster that is cut in half has the votes of each side."""
    if not page.ask("#source", "hidden"):
        page.click("#toggle-editor")  # Without the editor, a picked example runs.
    page.pick("scenarios/cluster/cut-in-half.yaml")
    page.finish()
    page.click("#pane-table tr:nth-child(3) button")
    page.finish()
    page.browser.evaluate("orrery.player.begin({at: '60s', view: 'overview'})")
    expect("NO QUORUM" in page.display_list() and "sides with 1 and 1 " in page.display_list(), "the player lacks the votes of each side")


def check_assessment(page: Page) -> None:
    """From a dropped export to next month's. The page has to say what the program says."""
    def natively(export: Path, *options: str) -> Any:
        words = [BUILD / "orrery", "assess", export, "--json=-", *options]
        return json.loads(subprocess.run(words, capture_output=True, text=True, check=False).stdout)

    def gist(report: Any) -> Any:
        return report["headline"], report["answers"], [(each["key"], each["title"], each["results"]) for each in report["findings"]]

    browser = page.browser
    january = write("january.json", small_export())
    browser.evaluate(WATCH_PROVISIONAL)
    page.give(january)
    report = page.assessment("january")
    early = json.loads(page.ask("body", "dataset.first"))
    expect("Provisional" in early["list"] and not early["stored"], f"the first findings are not provisional: {early}")
    expect(not re.search("Accept this|Watch|Print|Save JSON|running the remedy", early["finding"]), f"a provisional finding has {early['finding']}")
    expect("rovisional" not in shown_text(browser), "the last findings are still provisional")
    expect(gist(report) == gist(natively(january)), "the assessment is not the native one")
    check_views(browser, report)
    if isinstance(browser, Chromium):
        expect(1 <= sheets(browser) <= 3, "the assessment has more than three sheets")
    for tab in reversed(TABS):
        activate(browser, f"tab/{tab}")
        page.audit(f"the assessment's {tab}")

    first = report["findings"][0]
    activate(browser, f"finding/{first['key']}")
    wait_until(lambda: "run on all events" in shown_text(browser), "the opened finding's remedy is run on all events")
    proved = natively(january, "--quick", "--finding=1")["findings"][0]["remedy"]
    expect(page.assessment("january")["findings"][0]["remedy"] == proved, "the proof is not the native one")
    page.audit("a finding")
    activate(browser, "watch")
    page.finish()
    expect(re.search(r"A · .*switches: 1", page.display_list()) and re.search(r"B · .*switches: 2", page.display_list()), "the player lacks one of the two runs")
    page.click("button", "Back to the finding")
    activate(browser, "accept")
    accepted = page.assessment("january")
    expect(accepted["findings"][0]["accepted"] and accepted["headline"] != report["headline"], "an acceptance changes nothing")

    activate(browser, "tab/questions")
    for typed, is_taken in (("soon", False), ("9", True)):
        page.click('[data-id="Value/reboot"]')
        browser.evaluate("document.activeElement.select()")
        page.type(typed)
        browser.press("Enter")
        page.assessment("january")
        expect(("✓ Your answer" in shown_text(browser)) == is_taken != ("Not taken" in shown_text(browser)), f"the answer '{typed}' has no sign")
    page.load()
    expect(page.ask("#assessment", "querySelector('progress') === null") and HOSTILE in shown_text(browser), "a reload loses the assessment")

    page.give(write("february.json", small_export(["C:\\ISO\\setup.iso"])))
    expect(page.ask("#import-name", "value") == "january", "next month's export is not recognised")
    page.click("#start-import")
    page.finish()
    later = page.assessment("january")
    expect([each["vms"] for each in later["findings"] if each["change"] == "new"] == [["dc"]], "the new finding is not marked")
    expect(later["changes"] in shown_text(browser), "the changes are not shown")
    activate(browser, "tab/changes")
    page.audit("the changes")
    expect(any(each["accepted"] for each in later["findings"]), "an acceptance is not carried over")
    expect([each["value"] for each in later["questions"] if each["answered"]] == ["9min"], "an answer is not carried over")
    expect(json.loads(page.saved("Save JSON", "january-assessment.json").read_text()) == later, "the saved JSON is another")
    page.click("button", "Scenarios")
    browser.resize(1366, 768)


def check_guessed_parts(page: Page) -> None:
    """The validation of the assessed cluster names no part as the user's that the import has made up."""
    page.click("#tab-cluster")
    page.press_button("Validate the cluster")
    said = " ".join(page.text("#pane-output pre").split())
    expect("Without the guessed storage array" in said and "array/disk" not in said, f"the validation says {said}")
    expect("Give each host a second NIC" in said, "the validation has no remedy in the product's words")


def check_audit(page: Page) -> None:
    """Runs axe-core on each screen but those of the assessment, whose cluster it uses, and on the reports."""
    for dialog in ("examples", "import", "about"):
        page.click(f"#open-{dialog}")
        page.audit(f"the dialog {dialog}")
        page.click(f"#close-{dialog}")
    page.click("#tab-cluster")
    page.ask("#pane-cluster", "querySelectorAll('details').forEach((each) => (each.open = true))")
    page.edit_end()
    page.audit("the cluster's form and the editor")

    page.click("#tab-validation")
    reports = [page.saved("Save report", "january-validation.html")]
    page.click("#tab-cluster")
    page.press_button("Rehearse")
    reports.append(page.saved("Save change request", "january-patch-night-change-request.html"))
    page.give(write("cells.yaml", SMALL.replace("8MiB", "$size") + "vary: {size: [4MiB, 8MiB]}\n"))
    for pane in ("report", "validation", "player", "table", "output"):
        if pane == "table":
            page.press_button("Run")
        page.click(f"#tab-{pane}")
        page.audit(f"the pane {pane}")

    page.ask("footer", "append(document.createElement('button'))")
    expect(any("button-name" in each for each in page.violations()), "axe-core overlooks a button without a name")
    for report in reports:
        page.browser.open(report.as_uri())
        page.browser.evaluate("document.querySelector('.appendix')?.setAttribute('open', '')")
        page.audit(report.name)
    page.load()


def check_refusals(page: Page) -> None:
    large = "networks: {lan: 1Gbit/s}\nnodes: {n1..n64: {memory: 4TiB, nics: [lan]}}\nend: {at: 1ms}\n"
    for name, text, words in (
            ("pc.yaml", Path("scenarios/machines/work.yaml").read_text(), "lacks Linux guests"),
            ("frames.yaml", Path("scenarios/regress/lun-leaves-during-login.yaml").read_text(), "lacks filters of frames"),
            ("large.yaml", large, "too large for the memory")):
        page.give(write(name, text))
        said = page.press_button("Run")
        expect(words in said and f"orrery run {name}" in said, f"the refusal of {name} is '{said}'")
    page.load()
    expect("4TiB" in page.text(".cm-content"), "a scenario is lost with the run that has crashed")


def check_editor(page: Page) -> None:
    lesson = "scenarios/teach/converges.yaml"
    page.pick(lesson)
    page.edit_end()
    page.type("sed: 7")
    wait_until(lambda: "unknown key 'sed'" in page.text("#problems"), "the check finds a wrong key")
    expect(page.text(".cm-lintRange-error") == "sed", "the wrong key is not marked")
    expect("unknown key 'sed'" in page.press_button("Run"), "a wrong scenario is not refused")

    page.edit_end()
    for _ in "d: 7":
        page.browser.press("Backspace")
    page.type("e")
    choice = ".cm-tooltip-autocomplete:not(.cm-tooltip-autocomplete-disabled) [aria-selected]"
    offered = f"document.querySelector('{choice}')?.textContent"
    wait_until(lambda: page.browser.evaluate(offered) == "seed", "the editor offers a key")
    page.click(choice)
    expect(page.text(".cm-content").endswith("seed: "), "the chosen key is not inserted")
    page.type("7")
    page.pick("scenarios/teach/five-rates.yaml")
    page.load()
    page.pick(lesson)
    expect(page.press_button("Run").startswith("PASS"), "the edited lesson does not pass")
    expect("--seed 7" in page.text("#pane-output pre"), "an edit is lost by another example or a reload")
    expect(page.run_hash() == native_hash(lesson, "--seed", 7), "the lesson has another hash than natively")
    expect("A square is" in page.display_list(), "a small scenario has no map of its pages")

    page.edit_end()
    page.type("0")
    expect(page.text("#pane-player .stale") != "", "a result is not marked after an edit")
    expect(page.text("#status").startswith("Before your edit: PASS"), "the status line keeps its verdict after an edit")
    page.browser.press("z", control=True)
    expect(page.text("#pane-player .stale") == "", "a result stays marked after the edit is taken back")


def check_tables(page: Page) -> None:
    varied = write("varied.yaml", SMALL.replace("8MiB", "$size") + "vary: {size: [4MiB, 8MiB]}\n")
    page.give(varied)
    page.press_button("Run")
    expect("of 2 cells" not in page.text("#pane-table"), "the progress stays in the report")
    expect("move.total-time" in page.text("#pane-table tr") and "best" in page.text("#pane-table table"), "the table lacks its texts")
    page.click("#pane-table tr:nth-child(3) button")
    page.finish()
    expect(page.run_hash() == native_hash(varied, "--cell", "size=8MiB"), "the second cell is not the native one")

    page.give(write("single.yaml", SMALL.replace("8MiB", "$size") + "vary: {size: [4MiB]}\n"))
    expect(page.press_button("Run").startswith(("PASS", "single.yaml has")), f"a single cell gives '{page.text('#status')}'")

    swept = write("swept.yaml", SMALL + "sweep: {fault: {machine: n2, crash: true}, at: each move.step}\n")
    page.give(swept)
    page.press_button("Run")
    expect(page.run_hash() == native_hash(swept), "the sweep is not the native one")
    expect(page.press_button("Play point 3").startswith("FAIL"), "a failed point does not fail")
    expect(page.run_hash() == native_hash(swept, "--point", 3), "the third point is not the native one")
    expect(page.browser.evaluate("document.images.length") == 0, "a name has become an element")


def check_cancel(page: Page) -> None:
    page.give(write("endless.yaml", SMALL.replace("end: {at: 20s}", "  - {at: 0s, ping: {from: n1, to: web, every: 1ms}}\nend: {at: 8000h}")))
    page.click("#run")
    wait_until(lambda: page.text("#progress") != "", "a run shows its progress")
    expect(page.press_button("Cancel") == "Cancelled.", "a run is not cancelled")


def check_orders(page: Page) -> None:
    browser = page.browser
    page.give(write("small.yaml", SMALL))
    page.press_button("Run")
    plain = page.run_hash()
    for key in ("Home", "o"):
        browser.press(key)
    browser.drag([page.place(r"^zone node 1 ")], RIGHT)
    browser.drag([page.place(r"^zone order 0 ")], LEFT)
    expect(page.finish().startswith("FAIL"), "the migration survives the loss of its target")
    wait_until(lambda: "Before: PASS" in page.display_list(), "the player says what the order has changed")
    browser.press("b")
    wait_until(lambda: "B · before" in page.display_list(), "both runs are shown")

    with zipfile.ZipFile(page.saved("Save scenario", "small-what-if-1.zip")) as archive:
        archive.extractall(SCRATCH / "orders")
    expect(page.run_hash() == native_hash(SCRATCH / "orders/small-what-if-1.yaml") != plain, "the saved order gives another run")
    page.press_button("Undo order")
    wait_until(lambda: "what-if" not in page.text("#player-bar") and page.display_list(), "the order is taken back")
    expect(page.run_hash() == plain and "what-if" not in page.text("#files"), "an order stays after it was taken back")

    for key in ("End", "o"):
        browser.press(key)
    browser.drag([page.place(r"^zone vm 0 "), page.place(r"^zone node 0 ")])
    page.finish()
    expect("web moved n2 -> n1" in page.text("#pane-output pre"), "a VM that is dragged at the end does not move")
    browser.press("Home")


def check_import(page: Page) -> None:
    write("shop/resources.json", json.dumps(RESOURCES))
    write("shop/notes.txt", "no inventory")
    write("shop/pve/storage.cfg", "nfs: nas\n\tserver 192.0.2.1\n\texport /vms\n\tcontent images\n")
    write("shop/pve/nodes/pa/qemu-server/100.conf", "name: db\nmemory: 128\nscsi0: nas:100/vm-100-disk-0.raw,size=1G\n")
    page.click("#open-import")
    page.click("summary", "Hyper-V")
    script = page.saved("Save the export script", "Export-OrreryInventory.ps1")
    expect(script.read_bytes() == Path("tools/powershell", script.name).read_bytes(), "the export script differs")
    page.give(write("wrong.csv", "a,b\n1,2\n"))
    page.click("#start-import")
    page.finish()
    expect("no row is a header" in page.text("#import-error"), "a wrong inventory is not refused")
    page.click("#close-import")

    def import_shop() -> None:
        expect(page.import_files(SCRATCH / "given/shop") == "Imported shop.yaml.", f"the import says '{page.text('#import-error')}'")

    import_shop()
    expect("dirty (vms:" in page.text("#pane-cluster"), "the import's warnings are not shown")
    page.click("summary", "Show the guesses")
    page.click("summary", "Guessed: how fast VMs write")
    wait_until(lambda: page.ask("#assumptions", "querySelector('input') !== null"), "a guess has a field")
    expect("Not taken" in page.correct("#assumptions", "fast") and "fast" not in page.text(".cm-content"), "a wrong correction is taken")
    expect("✓ Your value" in page.correct("#assumptions", "3"), "a correction has no sign")
    shown = [page.ask("#reboots input", "value"), page.ask("#reboots select", "value"), page.text("#reboots [role=status]")]
    expect(shown == ["5", "min", "A guess"] and "How long" in page.text("#reboots caption"), f"the time of a reboot is shown as {shown}")
    page.click("#reboots button", "Confirm")
    wait_until(lambda: "✓" in page.text("#reboots"), "a guess is confirmed")
    page.click("#reboots button", "Undo")
    expect("reboot" not in page.text(".cm-content"), "a correction cannot be taken back")
    page.correct("#reboots", "90 s")
    expect([page.ask(f"#reboots {each}", "value") for each in ("input", "select")] == ["90", "s"], "a typed unit is not taken")
    page.click("#pane-cluster input[type=text]")
    page.type(MARKUP)
    page.browser.press("Tab")
    page.set_value("[type=time]", "21:00")
    page.set_value("[type=date]", "2027-03-09")
    import_shop()
    expect("dirty: 3MB/s" in page.text(".cm-content"), "a second import loses a correction")

    page.press_button("Validate the cluster")
    expect(page.ask("iframe", "getAttribute('sandbox')") == "allow-scripts", "a report can reach the page")
    expect("checks" in page.saved("Save report", "shop-validation.html").read_text(), "the validation has no page")
    page.click("#tab-cluster")
    expect(page.press_button("Rehearse").startswith("PASS"), "the patch night does not pass")
    request = page.saved("Save change request", "shop-patch-night-change-request.html").read_text()
    expect("lasts from 21:00" in request and "&lt;img" in request and MARKUP not in request, "the change request is wrong")
    expect("away for 90" in request, "the change request lacks the corrected time of a reboot")
    page.click("#tab-cluster")
    archive = page.saved("Save all files", "shop.zip")
    shutil.unpack_archive(archive, SCRATCH / "shop")
    expect(page.run_hash() == native_hash(SCRATCH / "shop/shop-patch-night.yaml"), "the saved patch night gives another run")

    page.pick("shop.yaml")
    page.edit_end()
    page.type("# mine")
    expect("is now shop-before-1.yaml" in page.give(archive), "an opened file replaces an edit silently")
    page.pick("shop-before-1.yaml")
    expect("# mine" in page.text(".cm-content"), "the copy lacks the edit")


def check_fields(page: Page) -> None:
    """A field changes only its own value, and does so before a shortcut or a reload."""
    kept = "extends: shop-imported.yaml\nseed: 9007199254740993\n"
    page.give(write("shop.yaml", kept))
    page.click("#tab-cluster")
    page.click("#pane-cluster input[type=text]")
    page.type("A")
    page.browser.press("Enter", control=True)
    page.finish()
    expect('organisation: "A"' in page.text(".cm-content"), "a shortcut ignores what is typed into a field")
    expect("--seed 9007199254740993" in page.text("#pane-output pre"), "a field changes another value")

    page.click("#tab-cluster")
    page.click("#pane-cluster input[type=text]")
    page.type("B")
    page.load()
    expect('organisation: "AB"' in page.text(".cm-content"), "a reload loses what is typed into a field")

    page.give(write("shop.yaml", kept + "vms: {db: {memory: much}}\n"))
    page.import_files(SCRATCH / "given/shop")
    expect("much" in page.text("#import-problems") and "guess:" not in page.text("#import-problems"), "an error is among the guesses")
    page.give(write("shop.yaml", kept))


def check_import_again(page: Page) -> None:
    """A correction of a lost VM is set aside, and another cluster replaces an import only when the user says so."""
    def import_farm(rows: str) -> str:
        return page.import_files(write("farm.csv", "Name,Host,Memory GB\n" + rows))

    import_farm("web,h1,1\nfax,h2,1\ndb,h2,1\n")
    page.give(write("farm.yaml", "extends: farm-imported.yaml\nvms: {fax: {failover: {boot-time: 77s}}}\n"))
    expect(import_farm("web,h1,1\ndb,h2,1\n") == "Imported farm.yaml.", "a correction of a lost VM stops the runs")
    expect("set aside" in page.text("#import-problems"), "a correction that is set aside is not named")

    expect(import_farm("mail,x1,1\nshop,x2,1\n") == "Nothing was imported.", "another cluster replaces an import")
    expect("none of its hosts" in page.text("#import-error"), "the page does not say why it has imported nothing")
    page.click("#import-force")
    expect(page.confirm_import() == "Imported farm.yaml.", f"a forced import says '{page.text('#import-error')}'")
    expect("77s" not in page.text(".cm-content"), "another cluster inherits the corrections")
    expect("farm.yaml.1.bak" in page.text("#pane-cluster"), "the corrections have no copy")


def check_failover(page: Page) -> None:
    """A fault in an idle cluster is followed until the VM runs again."""
    page.give(write("idle.yaml", """networks: {lan: 1Gbit/s}
nodes: {n1..n3: {memory: 1GiB, nics: [lan]}}
clusters: {hv: {nodes: [n1, n2, n3], version: 2022}}
vms: {web: {cluster: hv, node: n1, memory: 8MiB, nics: [lan]}}
"""))
    page.press_button("Run")
    for key in ("Home", "o", "ArrowRight"):
        page.browser.press(key)
    page.browser.drag([page.place(r"^zone node 0 ")], RIGHT)
    page.browser.drag([page.place(r"^zone order 0 ")], LEFT)
    expect("restarted on" in page.finish(), f"a fault in a cluster gives '{page.text('#status')}'")
    expect(page.ask("#status", "className") != "pass", "an outage that nothing covers has the colour of a clean pass")
    page.browser.press("Home")


def check_two_exports(page: Page) -> None:
    """Two exports with one name are both imported, and the same export twice is imported once."""
    exports = [write(f"{site}/inventory.json", Path(f"tests/data/import/firm/{site}.json").read_text()) for site in ("north", "south", "south")]
    expect(page.import_files(*exports) == "Imported cluster.yaml.", f"the import of two exports says '{page.text('#import-error')}'")
    for cluster in ("NORTH", "SOUTH"):
        expect(f"Rehearse the patch night of {cluster}" in page.text("#pane-cluster"), f"{cluster} has no patch night")

    question = write("question.yaml", "")
    text = "extends: cluster.yaml\nname: Köln\n"
    question.write_text(text, encoding="cp1252")
    expect("neither UTF-8 nor UTF-16" in page.give(question), "a file in a code page is opened")
    question.write_text("extends: cluster.yaml\n", encoding="utf-16-le")
    expect("with a byte order mark" in page.give(question), "a file in UTF-16 without a mark is opened")
    question.write_text(text, encoding="utf-16")
    page.give(question)
    page.click("#tab-cluster")
    expect("Run: Köln" in page.text("#pane-cluster"), "a new question has no button")
    with zipfile.ZipFile(page.saved("Save all files", "cluster.zip")) as archive:
        own = page.browser.evaluate("[...document.querySelectorAll('#files optgroup:first-child option')].map((each) => each.value)")
        expect(set(own) <= set(archive.namelist()), "the archive of all files lacks some")
        expect(archive.read("question.yaml").decode() == text, "a file in UTF-16 is garbled")


def check_cleared_storage(page: Page) -> None:
    """The event stands for another page, which clears the storage that both share."""
    page.browser.evaluate("(localStorage.clear(), dispatchEvent(new StorageEvent('storage')))")
    expect(page.browser.evaluate("localStorage.getItem('orrery/file/shop.yaml')"), "cleared files are not stored again")


def check_hidden_files(page: Page) -> None:
    """Chromium on Windows is reported to leave files named *.cfg out of a dropped folder. A mock does the same."""
    if isinstance(page.browser, Chromium):
        page.browser.evaluate("""(() => {
            const values = FileSystemDirectoryHandle.prototype.values;
            FileSystemDirectoryHandle.prototype.values = async function* () {
                for await (const each of values.call(this)) { if (!each.name.endsWith(".cfg")) { yield each; } }
            };
        })()""")
        page.give(SCRATCH / "given/shop")
        expect("with the buttons" in page.text("#import-error"), "a folder is taken without its files *.cfg")
        page.browser.choose_files("#import-folder", [SCRATCH / "given/shop"])
        wait_until(lambda: "shop/pve/" in page.text("#import-sources"), "a chosen folder is listed")
        page.click("#close-import")


def check_recordings(page: Page) -> None:
    page.give(write("text.orr", "no recording"))
    expect("cannot be played" in page.text("#player-bar"), "a wrong recording is not refused")
    page.give(Path("scenarios/recordings/kvm.orr").resolve())
    page.browser.press("z", control=True)
    expect("That needs a live run" in page.display_list(), "a dropped recording takes orders")


def check_full_storage(page: Page) -> None:
    page.browser.evaluate("""(() => {
        for (let size = 1 << 22, count = 0; size > 0; count++) {
            try { localStorage.setItem(count, "x".repeat(size)); } catch (error) { size >>= 1; }
        }
    })()""")
    page.edit_end()
    page.type(" and some more words")
    expect("storage is full" in page.text("#storage-trouble"), "a full storage is not mentioned")
    page.browser.evaluate("localStorage.removeItem(0)")
    page.type(".")
    expect(page.ask("#storage-trouble", "hidden"), "the warning stays although the file is stored")


def check_requests(page: Page) -> None:
    browser = page.browser
    if isinstance(browser, Chromium):
        urls = [event["request"]["url"] for event in browser.events_of("Network.requestWillBeSent")]
        others = [url for url in urls if not url.startswith(("data:", "blob:", (BUILD / "simulator.html").as_uri(), SCRATCH.as_uri()))]
        expect(urls and not others, f"requests: {others}")
        errors = [event["entry"]["text"] for event in browser.events_of("Log.entryAdded") if event["entry"]["level"] == "error"]
        errors += browser.events_of("Runtime.exceptionThrown")
        expect(not errors, f"the console says: {errors[:3]}")

    # Only the policy can refuse this address, which leads to no server.
    probe = "fetch('data:,').then(() => 'allowed', () => 'refused')"
    expect(browser.evaluate(probe) == "refused", "the policy allows a request")
    in_worker = f"""new Promise((done) => {{
        new Worker(URL.createObjectURL(new Blob(["{probe}.then((word) => postMessage(word))"], {{type: "text/javascript"}})))
            .onmessage = (event) => done(event.data);
    }})"""
    expect(browser.evaluate(in_worker) == "refused", "the policy allows a request in a worker")


def main() -> None:
    browser = Chromium(SCRATCH) if sys.argv[1] == "chromium" else Firefox(SCRATCH)
    try:
        browser.resize(1366, 768)
        page = Page(browser)
        quick = [check_small_player, check_engine, check_menu, check_examples, check_refusals, check_editor, check_tables, check_cancel,
                 check_orders, check_import, check_fields, check_import_again, check_failover, check_two_exports, check_cleared_storage,
                 check_hidden_files, check_recordings]
        slow = [check_votes, check_assessment, check_guessed_parts, check_audit]
        if sys.argv[4:] == ["assessment"]:
            checks = [check_opening, check_first_orders, *slow]
        elif isinstance(browser, Firefox):
            checks = [check_opening, check_first_orders, *quick, *slow, check_full_storage]
        else:
            checks = [check_opening, *quick, check_full_storage]
        for check in (*checks, check_requests):
            check(page)
    finally:
        browser.close()


if __name__ == "__main__":
    main()
