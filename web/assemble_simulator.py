#!/usr/bin/python3
"""Prints the simulator as one HTML page.

usage: web/assemble_simulator.py BUILD EMSCRIPTEN PLAYER.wasm PLAIN.ttf BOLD.ttf MONO.ttf      in the root of the tree

BUILD has the native program, the engine, the npm packages, and the scripts that esbuild has bundled.
"""
import html
import json
import re
import subprocess
import sys
import tempfile
from pathlib import Path
from string import Template

from assemble import debian_licences, packed, packed_program, policy_hash

BUILD, EMSCRIPTEN = map(Path, sys.argv[1:3])
SOURCE = Path("web/simulator")
OPENING = "scenarios/templates/two-node.yaml"
LESSONS = Path("docs/tutorials/lessons.md")
# The menu lists the scenarios of these folders, after the lessons.
FOLDERS = {
    "templates": "To start from", ".": "Migration", "teach": "Migration", "cluster": "Failover clusters", "proxmox": "Proxmox VE",
    "college": "An imported college", "answers": "Common questions", "volumes": "Shared volumes", "pools": "Pools",
    "san": "Arrays", "shares": "File shares", "replica": "Replicas", "sites": "Sites", "memory": "Memory",
    "disks": "Disks", "snapshots": "Snapshots",
}
# Matches what needs the native program, or a file that is no scenario.
NEEDS_MORE = re.compile(r"^[^#\n]*(\b(images?|program|trace|file|frames|kernel|software):|\bframe of\b|\bguest: \{like:)", re.MULTILINE)
# The engine contains parts of these works. web/engine/libraries.sh has unpacked the libraries.
LIBRARY_NOTICES = {
    "libcsv": "csv/COPYING.LESSER", "Expat": "expat/COPYING", "Jansson": "jansson/LICENSE", "libmd": "md/COPYING",
    "xxHash": "xxhash/LICENSE", "LibYAML": "yaml/License", "zlib": "zlib/LICENSE",
}
EMSCRIPTEN_NOTICES = {"Emscripten": "LICENSE", "musl": "system/lib/libc/musl/COPYRIGHT", "compiler-rt": "system/lib/compiler-rt/LICENSE.TXT"}


def read(path: "Path | str") -> str:
    return Path(path).read_bytes().decode()


def fits_page(path: Path) -> bool:
    text = read(path)
    bases = re.findall(r"[\w./-]+\.yaml", "".join(re.findall(r"(?m)^extends:[^#\n]*", text)))
    return not NEEDS_MORE.search(text) and all(".." not in base and fits_page(path.parent / base) for base in bases)


def about(path: Path) -> str:
    """Returns the comment at the top of an example."""
    comment = re.match(r"(#.*\n)*", example_text(str(path)))
    return " ".join(line.lstrip("# ") for line in comment[0].splitlines()) if comment else ""


def name_of(path: Path) -> str:
    return next(iter(re.findall(r"(?m)^name: *[\"']?(.+?)[\"']?$", read(path))), path.stem.replace("-", " "))


def scenario_of(section: str) -> Path:
    """Returns the first scenario that a section of the lessons names, or that the section names to which it links."""
    if (named := re.search(r"scenarios/[\w/-]+\.yaml", section)) is None:
        page, anchor = re.findall(r"\]\(([\w./-]+/answers\.md)#([\w-]+)\)", section)[0]
        return scenario_of(next(each for each in re.split(r"(?m)^#+ ", read(LESSONS.parent / page))
                                if re.sub(r"[^\w -]", "", each.partition("\n")[0].lower()).replace(" ", "-") == anchor))
    return Path(named[0])


def lessons() -> list[dict[str, str]]:
    """Returns the lessons in their order. One with a file of its own asks its question there, and the others in the manual."""
    found = {}
    for path in Path("scenarios/teach").glob("*.yaml"):
        if numbered := re.fullmatch(r"lesson (\d+), (.*)", name_of(path)):
            found[int(numbered[1])] = (path, numbered[2][0].upper() + numbered[2][1:], about(path))
    for number, title, section in re.findall(r"(?ms)^### (\d+)\. (.*?)\n\n(.*?)(?=^##)", read(LESSONS)):
        if int(number) not in found:
            found[int(number)] = (scenario_of(section), title, " ".join(section.split("\n\n")[0].split()))
    return [{"path": str(path), "title": f"{number}. {title}", "about": question}
            for number, (path, title, question) in sorted(found.items()) if fits_page(path)]


def example_groups() -> dict[str, list[dict[str, str]]]:
    groups = {"Lessons": lessons()}
    taught = {Path(each["path"]) for each in groups["Lessons"]}
    for folder, title in FOLDERS.items():
        paths = set(Path("scenarios", folder).glob("*.yaml" if folder == "." else "**/*.yaml")) - taught
        groups.setdefault(title, []).extend({"path": str(path), "title": name_of(path), "about": about(path)}
                                            for path in sorted(paths) if fits_page(path))
    return groups


def example_text(path: str) -> str:
    """Returns an example without the comments that set up another editor."""
    return re.sub(r"(?m)^# (yaml-language-server:|'orrery schema ).*\n", "", read(path))


def orrery(*words: str) -> str:
    return subprocess.check_output([BUILD / "orrery", *words], text=True)


def commands_with(word: str) -> str:
    """Returns the block of the import's guide that has the word, without the commands of Orrery."""
    block = next(block for block in re.findall(r"```sh\n(.*?)```", read("docs/guides/cluster/import.md"), re.S) if word in block)
    return html.escape(re.sub(r"(?m)^orrery .*\n", "", block).strip())


def licences() -> str:
    """Returns the notices of the player, of the engine, and of each package that is no tool of the build."""
    packages = json.loads(read("web/package-lock.json"))["packages"]
    bundled = [name for name, package in packages.items() if name and not package.get("dev")]
    notices = [f"{name.removeprefix('node_modules/')}\n\n{read(next((BUILD / 'npm' / name).glob('LICENSE*')))}"
               for name in bundled]
    notices += [f"{name}\n\n{read(BUILD / 'engine/libraries' / path)}" for name, path in LIBRARY_NOTICES.items()]
    notices += [f"{name}\n\n{read(EMSCRIPTEN / path)}" for name, path in EMSCRIPTEN_NOTICES.items()]
    minizip = read(BUILD / "engine/libraries/minizip/unzip.h").split("*/")[0]
    return "\n".join([f"Orrery\n\n{read('LICENSE')}", *notices, minizip, debian_licences()])


def libcsv_source() -> str:
    """Returns the source of libcsv, which the LGPL wants to accompany a program that contains the library."""
    return "\n".join(f"/* ---- {name} ---- */\n{read(BUILD / 'engine/libraries/csv' / name)}" for name in ("csv.h", "libcsv.c"))


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        text = orrery("run", OPENING, f"--record={folder}/run.orr", "--record-pages=all", f"--html={folder}/run.html")
        recording, report = Path(folder, "run.orr").read_bytes(), read(f"{folder}/run.html")
    groups = example_groups()
    contents = {
        "groups": [{"title": title, "examples": examples} for title, examples in groups.items()],
        "examples": {each["path"]: example_text(each["path"]) for examples in groups.values() for each in examples},
        "opening": {"path": OPENING, "text": text},
        "schema": json.loads(read("docs/orrery.schema.json")),
        "exportScript": read("tools/powershell/Export-OrreryInventory.ps1"),
    }
    parts = {"contents": json.dumps(contents).encode(), "opening": recording,
             "worker": (BUILD / "simulator/worker.js").read_bytes(), "engine": (BUILD / "engine/orrery.wasm").read_bytes()}

    # The frame of a report inherits the page's policy, which therefore has to allow the report's script.
    report_script, = re.findall(r"<script>(.*?)</script>", report, re.S)
    script = read(BUILD / "simulator/main.js")
    page = Template(read(SOURCE / "page.html")).substitute(
        script=script, script_hash=policy_hash(script), report_script_hash=policy_hash(report_script),
        style=read(SOURCE / "page.css") + read("web/assessment/assessment.css"),
        licences=html.escape(licences()), libcsv=html.escape(libcsv_source()),
        version=html.escape(orrery("--version").splitlines()[0].capitalize()),
        proxmox_commands=commands_with("/cluster/resources"), ceph_commands=commands_with("pveceph"),
        packed="\n".join([packed_program(sys.argv[3:]), *(packed(name, content) for name, content in parts.items())]))
    sys.stdout.buffer.write(page.encode())


if __name__ == "__main__":
    main()
