"""Lets the same Markdown work on GitHub and in mdBook 0.5.

Without arguments, this is a preprocessor. Each linked file outside docs/ becomes a page of an appendix.
`book.py check FOLDER` checks the links of a built book, and that it has every page of docs/.
"""

import json
import os
import re
import sys
from collections.abc import Iterator
from html.parser import HTMLParser
from pathlib import Path
from typing import Any
from urllib.parse import unquote, urlsplit

DOCS = Path("docs")
CODE_OR_LINK = re.compile(r"^(`{3,}).*?^\1$|\]\((?P<file>[^)#:\s]+)(?P<anchor>#[^)\s]*)?\)", re.M | re.S)


def place(source: Path) -> Path:
    """The path in the book of a file or folder of the repository."""
    if source.is_relative_to(DOCS):
        path = source.relative_to(DOCS)
    else:
        path = Path("repository", source if source.suffix == ".md" else f"{source}.md")
    return path.with_name("index.md") if path.name == "README.md" else path


def markdown(source: Path) -> str:
    if source.is_dir():
        names = sorted(path.name for path in source.iterdir() if not path.name.startswith((".", "__")))
        return f"# {source}\n\nThis folder of the repository contains:\n\n" + "".join(f"- `{name}`\n" for name in names)
    text = source.read_text(encoding="utf-8")
    return text if source.suffix == ".md" else f"# {source}\n\n````{source.suffix[1:]}\n{text}````\n"


def page(source: Path, appendix: list[Path]) -> dict[str, str]:
    """The path and the text of a page. The files outside docs/ that it links to are added to `appendix`."""

    def relink(match: re.Match[str]) -> str:
        if not match["file"]:
            return match[0]
        target = Path(os.path.normpath(source.parent / match["file"]))
        if not target.exists():
            sys.exit(f"{source}: {match['file']} does not exist")
        if not target.is_relative_to(DOCS) and target not in appendix:
            appendix.append(target)
        return f"]({os.path.relpath(place(target), place(source).parent)}{match['anchor'] or ''})"

    return {"path": str(place(source)), "content": CODE_OR_LINK.sub(relink, markdown(source))}


def chapters(items: list[Any]) -> Iterator[dict[str, Any]]:
    for item in items:
        if "Chapter" in item:
            yield item["Chapter"]
            yield from chapters(item["Chapter"]["sub_items"])


def new_chapter(name: str, number: list[int], fields: dict[str, Any]) -> dict[str, Any]:
    return {"Chapter": {"name": name, "number": number, "sub_items": [], "parent_names": [], **fields}}


def preprocess() -> None:
    _, book = json.load(sys.stdin)
    appendix = [DOCS / "SUMMARY.md"]
    for chapter in chapters(book["items"]):
        chapter.update(page(DOCS / chapter["path"], appendix))

    # The list grows during this loop, because these pages have links too.
    pages = {str(source): page(source, appendix) for source in appendix}
    number = len(book["items"])
    files = [new_chapter(name, [number, index], pages[name]) for index, name in enumerate(sorted(pages), 1)]
    title = "Files of the repository"
    content = f"# {title}\n\n" + "".join(f"- [{name}]({pages[name]['path']})\n" for name in sorted(pages))
    book["items"].append(new_chapter(title, [number], {"path": "files.md", "content": content, "sub_items": files}))
    json.dump(book, sys.stdout)


class BuiltPage(HTMLParser):
    def __init__(self, path: Path) -> None:
        super().__init__()
        self.anchors = {""}
        self.links: list[str] = []
        self.feed(path.read_text(encoding="utf-8"))

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.anchors.update(value for name, value in attrs if value and name == "id")
        self.links.extend(value for name, value in attrs if value and name in ("href", "src") and tag != "base")


def problems(folder: Path) -> Iterator[str]:
    pages = {path: BuiltPage(path) for path in folder.rglob("*.html")}
    if not any(folder.glob("searchindex*")):
        yield "the book has no search index"
    for source in DOCS.rglob("*.md"):
        if folder / place(source).with_suffix(".html") not in pages:
            yield f"{source} is not in docs/SUMMARY.md"

    for path, built in pages.items():
        for link in (link for link in map(urlsplit, built.links) if not link.scheme):
            target = (path.parent / unquote(link.path)).resolve() if link.path else path
            if not target.exists() or (target in pages and unquote(link.fragment) not in pages[target].anchors):
                yield f"{path.relative_to(folder)}: broken link {link.geturl()}"


if __name__ == "__main__":
    match sys.argv[1:]:
        case []:
            preprocess()
        case ["supports", renderer]:
            sys.exit(renderer != "html")
        case ["check", folder]:
            sys.exit("\n".join(problems(Path(folder).resolve())) or 0)
        case _:
            sys.exit(__doc__)
