"""The generated files that the repository holds, for the default settings."""
import pathlib
import re

from rule_compiler import conditions
from rule_compiler.rule import P0, P1, Alert
from rule_compiler.settings import Settings
from rule_installer import suite
from rule_sources import report_summaries

ROOT = pathlib.Path(__file__).resolve().parents[3]
RUNBOOKS = ROOT / "alerts/runbooks"
PAGES_HEAD = "| alert | priority | fires when |\n|---|---|---|\n"
TERMS_HEAD = "## Shared terms\n"


def table_of_pages() -> str:
    """Lists the P0 alerts, and then the P1 alerts, in the order of their sources."""
    pages = {rule.name: rule for _, rules in suite.sources(Settings()) for rule in rules
             if isinstance(rule, Alert) and rule.priority in (P0, P1)}
    table = PAGES_HEAD
    for page in sorted(pages.values(), key=lambda page: page.priority):
        if not page.when:
            raise SystemExit(f"{page.name}: an alert that pages needs `when`, for its row in alerts/PAGES.md")
        table += f"| [{page.name}](runbooks/{page.name}.md) | {page.priority} | {' '.join(page.when.split())} |\n"
    return table


def _with_part(path: pathlib.Path, pattern: str, part: str) -> str:
    """Returns the text of a hand-written file, with its generated part replaced."""
    text, count = re.subn(pattern, lambda _: part, path.read_text(), flags=re.M)
    if count != 1:
        raise SystemExit(f"{path}: needs exactly one part that begins with: {part.splitlines()[0]}")
    return text


def runbooks_of_pages() -> dict[pathlib.Path, str]:
    """Replaces or adds the last section of each. tests/alerts/check reports a runbook that is missing."""
    pages: dict[str, list[conditions.Form]] = {}
    for file, rules in suite.sources(Settings()):
        for rule in rules:
            if isinstance(rule, Alert) and rule.priority in (P0, P1):
                pages.setdefault(rule.name, []).append(conditions.Form(rule, file, rules))
    sections, shared_terms = conditions.texts(pages)
    texts = {path: f"{path.read_text().partition(conditions.HEADING)[0].rstrip()}\n\n{section}"
             for name, section in sections.items() if (path := RUNBOOKS / f"{name}.md").exists()}
    shared_page = RUNBOOKS / conditions.SHARED_PAGE
    return texts | {shared_page: _with_part(shared_page, rf"^{TERMS_HEAD}(?s:.*)", f"{TERMS_HEAD}\n{shared_terms}")}


def files() -> dict[pathlib.Path, str]:
    alerts, examples = ROOT / "alerts", ROOT / "packaging/examples"
    texts = {alerts / name: text for name, text in suite.rule_files(Settings()).items()}
    texts |= {examples / "alertmanager" / name: text for name, text in suite.alertmanager_files(Settings()).items()}
    texts[ROOT / "exporters/sentinelctl/reports/summaries.inc"] = report_summaries.table(
        [rule for _, rules in suite.sources(Settings()) for rule in rules if isinstance(rule, Alert)])
    for path, pattern, part in (
            (examples / "alertmanager.yml", r"^inhibit_rules:\n(?:  .*\n)+", suite.inhibit_rules(Settings())),
            (alerts / "PAGES.md", rf"^{re.escape(PAGES_HEAD)}(?:\|.*\n)*", table_of_pages())):
        texts[path] = _with_part(path, pattern, part)
    return texts | runbooks_of_pages()
