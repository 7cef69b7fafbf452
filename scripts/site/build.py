#!/usr/bin/python3
"""Builds the manual as a web site, with MkDocs. `make site` runs it.

The pages are copied to a temporary folder in the layout of the checkout, so their links stay as
they are. A source file that a page links to becomes a page too. The menu follows the indexes, and
the example reports are made by the commands that their page shows.
"""

import argparse
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple

import yaml

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
INDEX = Path("docs/README.md")
REPORTS = Path("docs/guides/runs/outputs.md")
REPORTS_SECTION = re.compile(r"^## Example reports$.*?(?=^## )", re.MULTILINE | re.DOTALL)
# These pages list further pages, which the menu shows below them.
SUBINDEXES = {
    Path("docs/reference/scenario.md"): "docs/reference/scenario",
    Path("docs/reference/formats.md"): "docs/reference/formats",
    Path("docs/internals/README.md"): "docs/internals",
}
# Browsers show these files. They would download all others.
SHOWN_AS_THEY_ARE = {".json", ".png", ".svg", ".webp"}
LINK = re.compile(r"\]\(([^)#:\s]+)(#[^)\s]*)?\)")
CODE = re.compile(r"(^```.*?^```$|`[^`\n]*`)", re.MULTILINE | re.DOTALL)

Menu = list["str | dict[str, Menu | str]"]


class WebPage(NamedTuple):
    name: str
    file: str
    title: str  # The page's entry in the menu.
    guide: Path
    heading: str


SIMULATOR = WebPage("simulator", "simulator.html", "Try it in your browser", Path("docs/guides/runs/browser.md"), "# Orrery in a browser\n")
PLAYER = WebPage("player", "player.html", "Play a recording", Path("docs/guides/runs/window.md"), "\n## In a browser\n")


def read(path: Path) -> str:
    return (ROOT / path).read_text(encoding="utf-8")


def write(path: Path, content: bytes) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(content)


def resolve(page: Path, link: str) -> Path:
    return Path(os.path.normpath(page.parent / link))


def copy_page(page: Path, stage: Path) -> None:
    """Copies a page and all that it links to. MkDocs reports the links that lead nowhere."""

    def follow(link: re.Match[str]) -> str:
        target = resolve(page, link[1])
        if not (ROOT / target).is_file():
            return link[0]
        if target.suffix == ".md":
            copy_page(target, stage)
        elif target.suffix in SHOWN_AS_THEY_ARE:
            write(stage / target, (ROOT / target).read_bytes())
        else:
            listing = f"# {target}\n\n`````{target.suffix[1:]}\n{read(target)}`````\n"
            write(stage / f"{target}.md", listing.encode())
            return f"]({link[1]}.md)"
        return link[0]

    if (stage / page).exists():
        return
    write(stage / page, b"")
    parts = CODE.split(read(page))
    parts[::2] = [LINK.sub(follow, prose) for prose in parts[::2]]
    write(stage / page, "".join(parts).encode())


def add_reports(stage: Path, orrery: Path, with_images: bool) -> None:
    """Runs each `sh` block of the section of reports, and puts a link to its report behind it."""
    environment = os.environ | {"PATH": f"{orrery.parent}:{os.environ['PATH']}"}

    def run(block: re.Match[str]) -> str:
        name = re.findall(r"[\w-]+\.html", block[1])[-1]
        if "orrery image" in block[1] and not with_images:
            return f"{block[0]}\n\nThis copy of the manual was built without this report."
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "scenarios").symlink_to(ROOT / "scenarios")
            # A search that finds something exits with 1, so only the report shows success.
            done = subprocess.run(
                ["bash", "-c", block[1]], cwd=folder, env=environment, check=False,
                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
            )
            if not Path(folder, name).is_file():
                sys.exit(f"{REPORTS}: these commands made no {name}:\n{block[1]}{done.stdout}")
            write(stage / REPORTS.parent / "reports" / name, Path(folder, name).read_bytes())
        return f"{block[0]}\n\n[Open this report](reports/{name}){{ .md-button }}"

    page = stage / REPORTS
    commands = re.compile(r"^```sh\n(.*?)^```$", re.MULTILINE | re.DOTALL)
    text = REPORTS_SECTION.sub(lambda part: commands.sub(run, part[0]), page.read_text("utf-8"))
    write(page, text.encode())


def add_web_page(stage: Path, page: WebPage, built: Path | None) -> None:
    """Copies a page from the folder `built`, and puts a link to it below its heading in the guide."""
    link = f"This copy of the manual was built without the {page.name}."
    if built is not None:
        write(stage / page.file, (built / page.file).read_bytes())
        link = f"[Open the {page.name}]({os.path.relpath(page.file, page.guide.parent)}){{ .md-button }}"
    text = (stage / page.guide).read_text("utf-8")
    write(stage / page.guide, text.replace(page.heading, f"{page.heading}\n{link}\n", 1).encode())


def entry(page: Path) -> "str | dict[str, Menu | str]":
    """Returns a page's entry in the menu, which is a section if the page lists others."""
    if page not in SUBINDEXES:
        return str(page)
    linked = dict.fromkeys(resolve(page, link[1]) for link in LINK.finditer(read(page)))
    below = [str(other) for other in linked if str(other.parent) == SUBINDEXES[page]]
    return {re.findall(r"^# (.*)", read(page), re.M)[0]: [str(page), *below]}


def menu(stage: Path) -> Menu:
    """Returns a section for each heading of the index, with the pages that begin its rows."""
    sections: Menu = [{"Overview": "README.md"}, {"Contents": str(INDEX)}]
    sections += [{page.title: page.file} for page in (SIMULATOR, PLAYER) if (stage / page.file).exists()]
    for section in read(INDEX).split("\n## ")[1:]:
        links = re.findall(r"^\| \[[^]]*\]\(([^)#]+\.md)\)", section, re.M)
        sections.append({section.split("\n")[0]: [entry(resolve(INDEX, link)) for link in links]})
    return sections


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("orrery", type=Path, help="the program that makes the reports; player.html and simulator.html lie beside it")
    parser.add_argument("folder", type=Path, help="where the site goes; it is emptied first")
    parser.add_argument("--no-images", action="store_true", help="skip reports that need images")
    parser.add_argument("--simulator", action="store_true", help="include simulator.html, which the caller has renewed")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        stage = Path(folder, "pages")
        copy_page(Path("README.md"), stage)
        write(stage / "site.css", (HERE / "site.css").read_bytes())
        add_reports(stage, options.orrery.resolve(), not options.no_images)
        built = options.orrery.parent
        add_web_page(stage, SIMULATOR, built if options.simulator else None)
        add_web_page(stage, PLAYER, built if (built / PLAYER.file).is_file() else None)
        settings = Path(folder, "mkdocs.yml")
        rest = {"docs_dir": str(stage), "hooks": [str(HERE / "hooks.py")], "nav": menu(stage)}
        settings.write_text((HERE / "mkdocs.yml").read_text("utf-8") + yaml.safe_dump(rest), "utf-8")
        command = ["mkdocs", "build", "--strict", "-f", settings, "-d", options.folder.resolve()]
        environment = os.environ | {"PYTHONDONTWRITEBYTECODE": "1"}
        done = subprocess.run(command, env=environment, check=False, capture_output=True, text=True)
    if done.returncode != 0:
        print(done.stdout + done.stderr, file=sys.stderr)
    return done.returncode


if __name__ == "__main__":
    sys.exit(main())
