"""Inserts entries into a list of a YAML file, between two comments, and leaves all other lines as they are."""
import json
import re
import textwrap
from typing import NamedTuple, Optional

import yaml  # type: ignore[import]

# The next patch finds its entries by these comments, so their wording must not change.
BEGIN = "# Begin of the entries of sentinel-rules. Its next patch replaces them."
END = "# End of the entries of sentinel-rules."

Keys = tuple[str, ...]  # The path to a list, such as ("route", "routes").


class Block(NamedTuple):
    """Where and how the two comments and their entries stand in a file."""
    offset: int  # In the text without them.
    indent: int
    is_flow: bool  # The list has brackets instead of dashes.

    def text(self, entries: str) -> str:
        if self.is_flow:
            entries = "".join(f"{json.dumps(one, ensure_ascii=False)},\n" for one in yaml.safe_load(entries))
        return textwrap.indent(f"{BEGIN}\n{entries}{END}\n", " " * self.indent)


def without_blocks(text: str) -> tuple[str, list[Block]]:
    """Removes what an earlier patch has added. A comment that lacks its partner stays."""
    between = rf"(?:(?!.*(?:{re.escape(BEGIN)}|{re.escape(END)})).*\n)*"
    pattern = re.compile(rf"(?m)^( *){re.escape(BEGIN)}\n({between}) *{re.escape(END)}\n")
    blocks: list[Block] = []
    while found := pattern.search(text, blocks[-1].offset if blocks else 0):
        first_entry = re.search(r"(?m)^( *)([^#\s])", found[2])
        indent, start = first_entry.groups() if first_entry else (found[1], "-")
        blocks.append(Block(found.start(), len(indent), is_flow=start != "-"))
        text = text[:found.start()] + text[found.end():]
    return text, blocks


def readable(text: str) -> str:
    """PyYAML refuses a tab after a value, which Prometheus accepts. Blanks in its place keep all positions."""
    return re.sub(r"(?<=\S)[ \t]+", lambda gap: " " * len(gap[0]), text)


def _entry(mapping: yaml.Node, name: str) -> Optional[tuple[yaml.Node, yaml.Node]]:
    return next(((key, value) for key, value in mapping.value if key.value == name), None)


def _inserted(text: str, index: int, addition: str) -> str:
    return text[:index] + addition + text[index:]


def _below(text: str, key: yaml.Node, lines: str, indent: int) -> str:
    return _inserted(text, text.index("\n", key.end_mark.index) + 1, textwrap.indent(lines, " " * indent))


def with_block(text: str, block: Block, entries: str) -> str:
    return _inserted(text, block.offset, block.text(entries))


def with_entries(text: str, keys: Keys, entries: str) -> str:
    """Puts the entries first in their list, in the style and at the indentation of that list."""
    parent_key, mapping = None, yaml.compose(readable(text), yaml.SafeLoader)
    name, empty = keys[-1], "[]"
    if len(keys) > 1:
        parent_key, mapping = _entry(mapping, keys[0]) or (None, mapping)
        if not parent_key:
            name, empty = keys[0], "{}"
        elif isinstance(mapping, yaml.ScalarNode):
            text = text[:mapping.start_mark.index] + text[mapping.end_mark.index:]
            return with_entries(_below(text, parent_key, f"{name}:\n", parent_key.start_mark.column + 2), keys, entries)
    found = _entry(mapping, name)
    if not found:
        if mapping.flow_style:
            text = _inserted(text, text.index("{", mapping.start_mark.index) + 1, f"{name}: {empty}, ")
        elif parent_key:
            text = _below(text, parent_key, f"{name}:\n", mapping.value[0][0].start_mark.column)
        else:
            # The mapping ends before a closing "...", and may be indented as a whole.
            text = _inserted(text, mapping.end_mark.index, " " * mapping.start_mark.column + f"{name}:\n")
        return with_entries(text, keys, entries)
    key, value = found
    if value.tag.endswith(":null") and value.value:
        text = text[:value.start_mark.index].rstrip(" ") + text[value.end_mark.index:]
        return with_entries(text, keys, entries)
    if isinstance(value, yaml.SequenceNode) and value.flow_style:
        start = text.index("[", value.start_mark.index) + 1
        indent = key.start_mark.column + 2
        if text[start] != "\n":
            text = _inserted(text, start, "\n" + " " * indent)
        return with_block(text, Block(start + 1, indent, is_flow=True), entries)
    first_dash = re.compile(r"^ *(?=-\s)", re.M).search(text, key.end_mark.index) if value.value else None
    return _below(text, key, f"{BEGIN}\n{entries}{END}\n", len(first_dash[0]) if first_dash else key.start_mark.column + 2)
