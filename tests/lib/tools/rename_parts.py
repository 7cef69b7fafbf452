"""Renames every part of a resolved scenario, using the schema to tell names from keywords."""

import json
import re
from fnmatch import fnmatchcase
from pathlib import Path

PREFIX = "damaged-no-room-"  # must match the prefix in sim/chance.c
SCHEMA = json.loads(Path("docs/orrery.schema.json").read_text())
SECTIONS = ("networks", "lines", "sites", "nodes", "clients", "sans", "file-servers", "clusters", "vms")
INNER_SECTIONS = ("luns", "shares", "volumes")
PROSE = ("/name", "call/name", "call/task", "call/in", "call/after", "expect/reaches")
PATH = re.compile(r"(?<![\w.*?/-])[A-Za-z*?][\w*?/-]*")


def choices(schemas):
    for schema in schemas:
        if isinstance(schema, dict):
            yield schema
            if "$ref" in schema:
                yield from choices([SCHEMA["definitions"][schema["$ref"].split("/")[-1]]])
            yield from choices([schema.get("then"), schema.get("else")])
            for key in ("anyOf", "oneOf", "allOf"):
                yield from choices(schema.get(key, ()))


class Renamer:
    def __init__(self, document):
        parts = {name: part for section in SECTIONS for name, part in document.get(section, {}).items()}
        self.parts, self.vms = set(parts), set(document.get("vms", ()))
        self.networks = set(document.get("networks", ()))
        self.inner = self.networks | {n for part in parts.values() for key in INNER_SECTIONS for n in part.get(key, ())}
        self.actions = {item["as"] for item in document.get("timeline", ()) if "as" in item}

    @staticmethod
    def word(word, names):
        return PREFIX + word if word != "*" and any(fnmatchcase(name, word) for name in names) else word

    def action(self, word):
        """Renames an action. Repetitions and a drain's migrations are named after their item."""
        # The names that a search gives mark a scenario as a plan, which has other rules for harm.
        prefix = "" if re.match(r"fuzz\d", word) else PREFIX
        for name in sorted(self.actions, key=len, reverse=True):
            if word.startswith(name + "-") and word not in self.actions:
                return f"{prefix}{name}-{self.word(word[len(name) + 1 :], self.vms)}"
        return self.word(word, self.actions) if prefix else word

    def path(self, found, key):
        first, *rest = found[0].split("/")
        if found.string[: found.start()].endswith(".step == "):
            return found[0]
        if key == "call/object" and (rest == ["*"] or first not in self.parts - self.networks):  # a key of a store
            return "/".join([first] + [self.word(each, self.vms) for each in rest])
        new = self.word(first, self.parts)
        if new == first and (found[0] == found.string or found.string[found.end() :].startswith(".")):
            new = self.action(first)
        return "/".join([new] + [self.word(each, self.inner) for each in rest])

    def walk(self, node, schemas, key=""):
        schemas = list(choices(schemas))
        if isinstance(node, list):
            return [self.walk(each, [schema.get("items") for schema in schemas], key) for each in node]
        if isinstance(node, dict):
            return dict(self.entry(name, value, schemas, key.split("/")[-1]) for name, value in node.items())
        if key == "/accept":  # a kind of caveat, and perhaps its subject
            kind, slash, subject = node.partition("/")
            return kind + slash + PATH.sub(lambda found: self.path(found, key), subject)
        if key in PROSE or node.startswith("each ") or any(node in schema.get("enum", ()) for schema in schemas):
            return node
        return PATH.sub(lambda found: self.path(found, key), node)

    def entry(self, key, value, schemas, parent):
        known = [schema["properties"][key] for schema in schemas if key in schema.get("properties", ())]
        if known:
            return key, self.walk(value, known, f"{parent}/{key}")
        free = [schema.get("additionalProperties") for schema in schemas]
        free += [each for schema in schemas for each in schema.get("patternProperties", {}).values()]
        return self.word(key, self.parts | self.inner), self.walk(value, free)


def renamed(document):
    return Renamer(document).walk(document, [SCHEMA])
