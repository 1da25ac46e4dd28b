"""Inserts entries into a list of a YAML file, between two comments, and leaves all other lines as they are."""
import json
import re
import textwrap
from typing import Optional

import yaml  # type: ignore[import]

# The next patch finds its entries by these comments, so their wording must not change.
BEGIN = "# Begin of the entries of sentinel-rules. Its next patch replaces them."
END = "# End of the entries of sentinel-rules."

Keys = tuple[str, ...]  # The path to a list, such as ("route", "routes").


def readable(text: str) -> str:
    """PyYAML refuses a tab after a value, which Prometheus accepts. Blanks in its place keep all positions."""
    return re.sub(r"(?<=\S)[ \t]+", lambda gap: " " * len(gap[0]), text)


def _entry(mapping: yaml.Node, name: str) -> Optional[tuple[yaml.Node, yaml.Node]]:
    return next(((key, value) for key, value in mapping.value if key.value == name), None)


def _inserted(text: str, index: int, addition: str) -> str:
    return text[:index] + addition + text[index:]


def _below(text: str, key: yaml.Node, lines: str, indent: int) -> str:
    return _inserted(text, text.index("\n", key.end_mark.index) + 1, textwrap.indent(lines, " " * indent))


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
        lines = "".join(f"{json.dumps(one, ensure_ascii=False)},\n" for one in yaml.safe_load(entries))
        indent = " " * (key.start_mark.column + 2)
        rest = text[start + 1:] if text[start] == "\n" else indent + text[start:]
        return text[:start] + "\n" + textwrap.indent(f"{BEGIN}\n{lines}{END}\n", indent) + rest
    first_dash = re.compile(r"^ *(?=-\s)", re.M).search(text, key.end_mark.index) if value.value else None
    return _below(text, key, f"{BEGIN}\n{entries}{END}\n", len(first_dash[0]) if first_dash else key.start_mark.column + 2)
