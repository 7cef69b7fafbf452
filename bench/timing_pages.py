#!/usr/bin/python3 -B
"""Copy a page from standard input to standard output, with the figures of bench/timings.json.

usage: bench/timing_pages.py [DATA] <PAGE        scripts/docs.sh calls this

It rewrites what stands between the lines `<!-- timings: NAME -->` and `<!-- end -->`, and the second
cell of each table row whose first cell links to a section of docs/concepts/performance.md.
"""

import math
import re
import sys
from collections.abc import Callable
from pathlib import Path

import timing_data
from measure import Failed
from timing_data import RUNS, Figures, Timings
from timing_rows import FUZZ_PLANS, ROWS, SERVER_PLANS

NOT_MEASURED = "not measured"

# A column makes a cell from a row's medians. It raises KeyError if the row has no such figure.
Column = Callable[[Figures], str]


def rough(value: float) -> str:
    """Returns two significant digits, which is as much as a timing can be trusted."""
    rounded = float(f"{value:.2g}")
    return f"{rounded:,.{max(0, 1 - math.floor(math.log10(rounded)))}f}" if rounded else "0"


def seconds(key: str) -> Column:
    return lambda figures: f"{rough(figures[key])} s"


def ratio(above: str, below: str) -> Column:
    return lambda figures: rough(figures[above] / figures[below])


def memory(figures: Figures) -> str:
    return f"{figures['peak_mib']:,.0f} MiB"


def simulated(figures: Figures) -> str:
    time_s = figures["simulated_s"]
    return f"{time_s / 60:.0f} min" if time_s >= 120 else f"{rough(time_s)} s"


COST: dict[str, Column] = {"CPU time": seconds("cpu_s"), "Memory": memory}
BESIDE_QEMU: dict[str, Column] = {
    "Orrery": seconds("cpu_s"), "QEMU": seconds("qemu_cpu_s"), "QEMU ÷ Orrery": ratio("qemu_cpu_s", "cpu_s"),
    "Native": seconds("native_cpu_s"), "Orrery ÷ native": ratio("cpu_s", "native_cpu_s"),
}
TABLES: dict[str, dict[str, Column]] = {
    "clusters": {"Simulated time": simulated, **COST},
    "migrations": COST,
    "transfers": {"Orrery": seconds("cpu_s"), "Peer": seconds("peer_cpu_s"),
                  "Peer ÷ Orrery": ratio("peer_cpu_s", "cpu_s")},
    "worlds": {"Plans in a CPU second": lambda figures: rough(FUZZ_PLANS / figures["cpu_s"]), "Memory": memory},
    "guests": BESIDE_QEMU,
    "float": {**BESIDE_QEMU, "Interpreter": seconds("interpreter_cpu_s"),
              "Orrery ÷ interpreter": ratio("cpu_s", "interpreter_cpu_s")},
    "servers": COST,
    "findings": {"First run": seconds("cpu_s"), "Second run": seconds("second_cpu_s")},
}


def cell(column: Column, figures: Figures) -> str:
    try:
        return column(figures)
    except KeyError:
        return ""


def table(timings: Timings, name: str) -> str:
    columns = TABLES[name]
    lines = [["Benchmark", "Work", *columns]]
    for row in ROWS.values():
        if row.table != name:
            continue
        if result := timings["rows"].get(row.name):
            cells = [cell(column, result["medians"]) for column in columns.values()]
        else:
            cells = [NOT_MEASURED, *[""] * (len(columns) - 1)]
        lines.append([f"`{row.name}`", row.work, *cells])
    heading, *body = (f"| {' | '.join(line)} |" for line in lines)
    return "\n".join([heading, "|---" * len(lines[0]) + "|", *body])


def span(values: list[float]) -> str:
    low, high = rough(min(values)), rough(max(values))
    return low if low == high else f"{low} to {high}"


def setup_sentences(timings: Timings) -> str:
    setup, results = timings["setup"], timings["rows"].values()
    if setup is None or not results:
        return "No row has been measured yet."
    host = setup["machine"]
    yardsticks = [sample["yardstick"] for result in results for sample in result["samples"]]
    times = [[sample["cpu_s"] for sample in result["samples"]] for result in results]
    return (
        f"The figures are from the default build of commit {setup['commit']}, compiled by {setup['compiler']}.\n"
        f"Orrery ran on an idle {'virtual machine' if host['is_virtual'] else 'machine'} with {host['processor']}, "
        f"{host['cores']} cores, {host['memory_gib']} GiB of memory and {host['system']}.\n"
        f"Each figure is the median of {RUNS} runs. Within one benchmark, Orrery's slowest run took up to "
        f"{max(max(row) / min(row) for row in times) - 1:.0%} longer than its fastest.\n"
        "The [yardstick](../internals/benchmarks.md#budgets), a fixed loop that shows how fast the machine was, "
        f"took {span(yardsticks)} times its reference time."
    )


def headline(timings: Timings, section: str) -> str:
    """Returns the README's summary of a section. A range needs all its rows, or it could hide the worst."""

    def medians(*prefixes: str) -> list[Figures]:
        return [timings["rows"][name]["medians"] for name in ROWS if name.startswith(prefixes)]

    def ratios(rows: list[Figures], above: str, below: str) -> list[float]:
        return [row[above] / row[below] for row in rows if above in row and below in row]

    def clusters() -> str:
        costs = ratios(medians("company-drain", "company-host-dies"), "cpu_s", "simulated_s")
        return f"One simulated minute takes {span([60 * cost for cost in costs])} seconds."

    def guests() -> str:
        native = ratios(medians("amd64-", "sse-"), "cpu_s", "native_cpu_s")
        return f"It takes {span(native)} times as long as on the real processor, in {len(native)} benchmarks."

    def servers() -> str:
        rows = medians("servers-redis", "servers-postgres", "servers-etcd")
        return f"One plan takes {span([row['cpu_s'] / SERVER_PLANS for row in rows])} seconds."

    summarise = {"clusters": clusters, "linux-guests": guests, "searches-among-servers": servers}.get(section)
    if summarise is None:
        raise Failed(f"there is no headline for the section '{section}'")
    try:
        return summarise()
    except KeyError:
        return NOT_MEASURED.capitalize()


def block(timings: Timings, name: str) -> str:
    if name != "setup" and name not in TABLES:
        raise Failed(f"there is no table '{name}'")
    return setup_sentences(timings) if name == "setup" else table(timings, name)


def rewrite(page: str, timings: Timings) -> str:
    page, blocks = re.subn(r"(?ms)^(<!-- timings: (\S+) -->)$.*?^(<!-- end -->)$",
                           lambda found: f"{found[1]}\n\n{block(timings, found[2])}\n\n{found[3]}", page)
    page, headlines = re.subn(r"(?m)^(\| \[[^]]+\]\(docs/concepts/performance\.md#([\w-]+)\) \|).*$",
                              lambda found: f"{found[1]} {headline(timings, found[2])} |", page)
    if blocks + headlines == 0:
        raise Failed("the page has no place for a timing")
    return page


if __name__ == "__main__":
    try:
        path = Path(sys.argv[1]) if len(sys.argv) > 1 else timing_data.DEFAULT_PATH
        sys.stdout.buffer.write(rewrite(sys.stdin.buffer.read().decode(), timing_data.load(path)).encode())
    except Failed as failure:
        sys.exit(f"timing_pages: {failure}")
