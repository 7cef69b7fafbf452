#!/usr/bin/env python3
"""Prints what is wrong with a built site: broken links and anchors, whatever a page would load
from another host, and Markdown that was not understood."""

import re
import sys
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit

LEFT_AS_TEXT = re.compile(r"^\|? ?-{3,} ?\||\]\(\S+\)|^```|\n(- |1\. )", re.MULTILINE)


class Page(HTMLParser):
    def __init__(self, path):
        super().__init__()
        self.anchors, self.links, self.loads, self.raw = set(), [], [], []
        self.verbatim = 0
        self.feed(path.read_text(encoding="utf-8"))

    def handle_starttag(self, tag, attrs):
        attrs = dict(attrs)
        self.verbatim += tag in ("code", "pre", "script", "style")
        self.anchors.add(attrs.get("id"))
        if address := attrs.get("href") or attrs.get("src"):
            (self.links if tag == "a" else self.loads).append(address)

    def handle_endtag(self, tag):
        self.verbatim -= tag in ("code", "pre", "script", "style")

    def handle_data(self, data):
        if not self.verbatim and LEFT_AS_TEXT.search(data):
            self.raw.append(data)


def main():
    site = Path(sys.argv[1]).resolve()
    pages = {path: Page(path) for path in site.rglob("*.html") if path.name != "404.html"}
    for path, page in pages.items():
        name = path.relative_to(site)
        for text in page.raw:
            print(f"{name}: shows Markdown as text: {text.strip()[:60]!r}")
        for address in dict.fromkeys(page.links + page.loads):
            url = urlsplit(address)
            target = (path.parent / unquote(url.path)).resolve() if url.path else path
            if url.netloc and address in page.loads:
                print(f"{name}: loads {address}")
            elif url.scheme:
                continue
            elif not target.is_file() or site not in target.parents:
                print(f"{name}: broken link {address}")
            elif url.fragment and target in pages and url.fragment not in pages[target].anchors:
                print(f"{name}: no anchor {address}")
    for path in site.rglob("*.css"):
        if re.search(r"""(url\(|@import )["']?(https?:)?//""", path.read_text(encoding="utf-8")):
            print(f"{path.relative_to(site)}: loads from another host")


main()
