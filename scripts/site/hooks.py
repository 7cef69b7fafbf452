"""Makes MkDocs read the pages as GitHub does."""

import re
from collections import Counter
from typing import Any

headings: Counter[str] = Counter()


def anchor(heading: str, separator: str) -> str:
    """Returns GitHub's anchor for a heading. Repeats within a page get -1, -2 and so on."""
    name = re.sub(r"[^\w -]", "", heading.lower()).replace(" ", separator)
    headings[name] += 1
    return name if headings[name] == 1 else f"{name}-{headings[name] - 1}"


def on_config(config: Any) -> None:
    config["mdx_configs"].setdefault("toc", {})["slugify"] = anchor


def on_page_markdown(markdown: str, **_: Any) -> str:
    """Forgets the headings of the page before, and keeps only the first word of each code fence."""
    headings.clear()
    return re.sub(r"^(```\w+) .*", r"\1", markdown, flags=re.MULTILINE)


def on_page_content(html: str, **_: Any) -> str:
    """Removes the backslash that a `|` needs in a table, also in code."""
    return re.sub(r"<td.*?</td>", lambda cell: cell[0].replace("\\|", "|"), html)
