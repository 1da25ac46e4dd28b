"""The commands of the procedure for a lost site, as an operator would type them."""
import pathlib
import re

from . import ROOT

PROCEDURE = pathlib.Path(ROOT, "alerts/runbooks/procedures/site-lost.md").read_text().replace("\\\n", "")


def commands_of_step(number: int, containing: str = "", **values: str) -> list[str]:
    """Step 0 is the introduction. The values replace the words in capitals."""
    step = re.split(r"(?m)^\d+\. ", PROCEDURE)[number]
    commands = re.findall(r"(?m)^ {7,}(\S.*)" if number else r"(?m)^ {4}(\S.*)", step)
    return [re.sub(r"\b(?!XXXX)[A-Z][A-Z-]+\b", lambda word: values[word[0].replace("-", "_")], command)
            for command in commands if containing in command]
