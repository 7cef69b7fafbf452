#!/usr/bin/env bash
# Tests how scripts/fuzz-change.py chooses worlds, on counts whose right answer is known.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"

"$PYTHON" -B - "$scratch" <<'PYTHON' || fail 'the choice of worlds is wrong'
import gzip, json, shutil, sys
from pathlib import Path
sys.path.insert(0, "scripts")
from world_coverage import Coverage, differing_lines

SOURCE = """#define LIMIT 3
int common(int x)
{
    if (x > LIMIT) {
        return rare();
    }
    return 0;
}
int lonely(void)
{
    return 1;
}
int never(void)
{
    return 2;
}
"""
COUNTS = {"busy": {4: 900, 5: 0, 7: 900, 11: 0, 15: 0},
          "faulty": {4: 100, 5: 4, 7: 96, 11: 0, 15: 0},
          "other": {4: 0, 5: 0, 7: 0, 11: 5, 15: 0}}
root, folder = Path(sys.argv[1], "root"), Path(sys.argv[1], "counts")
for each in (root / "cluster", root / "scenarios/fuzz"):
    each.mkdir(parents=True)
source = root / "cluster/a.c"
source.write_text(SOURCE)
for world in COUNTS:
    (root / f"scenarios/fuzz/{world}.yaml").write_text("nodes: {}\n")
shutil.copytree(root, folder / "tree")
for world, counts in COUNTS.items():
    rows = "".join(f"DA:{line},{count}\n" for line, count in counts.items())
    rows += f"BRDA:4,0,0,{counts[5] if counts[4] else '-'}\nBRDA:4,0,1,{counts[7]}\n"
    (folder / f"{world}.gz").write_bytes(gzip.compress(f"SF:cluster/a.c\n{rows}end_of_record\n".encode()))
coverage = Coverage(folder, root)
assert coverage.why_outdated()
(folder / "seconds.json").write_text(json.dumps(dict.fromkeys(COUNTS, 1)))
assert coverage.why_outdated() is None


def check(lines, worlds, missed=()):
    shares, unrun = coverage.choose({"cluster/a.c": set(lines)})
    assert list(shares) == worlds and abs(sum(shares.values()) - 1) < 1e-9, (lines, shares)
    assert unrun.get("cluster/a.c", set()) == set(missed), (lines, unrun)


check([5], ["faulty"])
check([11], ["other"])
check([7], ["busy", "faulty"])
check([4], ["faulty", "busy"])  # One way of the branch is taken only there.
check([1], ["faulty", "busy"])  # A constant stands for its uses.
check([15], ["faulty", "busy", "other"], missed=[15])

# The counts follow small edits, and are outdated by large ones.
edited = "/* a comment */\n" * 6 + SOURCE.replace("return 1;", "return -1;")
source.write_text(edited)
assert coverage.why_outdated() is None
check([11], ["faulty"])
check([17], ["other"])
assert differing_lines(SOURCE.replace("    return 0;\n", "").split("\n"), SOURCE.split("\n")) == {6, 7}
source.write_text("int x;\n" * 300 + SOURCE)
assert "lines" in coverage.why_outdated()
source.write_text(SOURCE)
(root / "cluster/b.c").write_text("int y;\n")
assert "b.c" in coverage.why_outdated()
(root / "scenarios/fuzz/busy.yaml").write_text("vms: {}\n")
assert "worlds" in coverage.why_outdated()
PYTHON

expect_exit 2 "$PYTHON" scripts/fuzz-change.py cluster/no-such-file.c
expect_said 'is neither a file'
expect_exit 2 "$PYTHON" scripts/fuzz-change.py README.md
expect_said 'nothing to search'
