"""Reads the expectations of cases that are functions, and so have no table."""
import ast
import contextlib
import functools
import inspect
import pathlib
from typing import Any, Callable, Iterator, NamedTuple, Optional

# What these contain may never run.
CONDITIONAL = (ast.If, ast.IfExp, ast.BoolOp, ast.While, ast.Try, ast.Match, ast.Lambda, ast.FunctionDef)


class Expectation(NamedTuple):
    alert: str
    seconds: Optional[float] = None  # The deadline, if the suite has one. Each suite counts it in its own way.


@functools.cache
def definitions_in(path: str) -> dict[int, ast.AST]:
    """Returns the functions of a file by their first line, which is that of the first decorator if there is one."""
    nodes = ast.walk(ast.parse(pathlib.Path(path).read_text(encoding="utf-8")))
    return {min(each.lineno for each in (node, *getattr(node, "decorator_list", ()))): node
            for node in nodes if isinstance(node, (ast.FunctionDef, ast.Lambda))}


def unconditional_nodes(function: Callable) -> Iterator[ast.AST]:
    def below(parent: ast.AST) -> Iterator[ast.AST]:
        for node in ast.iter_child_nodes(parent):
            ignores_failure = isinstance(node, ast.With) and any("suppress(" in ast.unparse(item) for item in node.items)
            if not isinstance(node, CONDITIONAL) and not ignores_failure:
                yield node
                yield from below(node)

    return below(definitions_in(function.__code__.co_filename)[function.__code__.co_firstlineno])


def awaited_alerts(case: Callable, store: type, wait_seconds: float) -> Iterator[Expectation]:
    """Finds Trial.expect_page and expect_once in a case of lost-data, and in the functions and methods of `store` that it calls."""
    defaults = {name: each.default for name, each in inspect.signature(case).parameters.items() if each.default is not each.empty}
    names = case.__globals__ | inspect.getclosurevars(case).nonlocals | defaults

    def value_of(node: ast.expr) -> Any:
        """The only attributes that the cases pass are constants of their store, such as PAGE."""
        return getattr(store, node.attr) if isinstance(node, ast.Attribute) else eval(ast.unparse(node), names)

    for call in unconditional_nodes(case):
        if not isinstance(call, ast.Call):
            continue
        method = getattr(call.func, "attr", "")
        callee = getattr(store, method, None) if method else names.get(getattr(call.func, "id", ""))
        # A method of the store may call a server's method of the same name, which is no recursion.
        is_helper = inspect.isfunction(callee) and callee is not case and callee.__module__ in (case.__module__, store.__module__)
        if method == "expect_page":
            arguments = dict(zip(("alert", "says", "seconds"), call.args)) | {each.arg: each.value for each in call.keywords}
            yield Expectation(value_of(arguments["alert"]), value_of(arguments["seconds"]) if "seconds" in arguments else wait_seconds)
        elif method == "expect_once":
            yield Expectation(value_of(call.args[0]), wait_seconds)
        elif is_helper:
            yield from awaited_alerts(callee, store, wait_seconds)


def expected_pages(step: Callable) -> list[str]:
    """Finds `self.expect_page("NAME")` in a step of the days after a takeover."""
    return [ast.literal_eval(node.args[0]) for node in unconditional_nodes(step)
            if isinstance(node, ast.Call) and ast.unparse(node.func) == "self.expect_page"]


def asserted_pages(phase: Callable) -> list[str]:
    """Finds `assert pages(world) == [...]` in a phase of the reference design, or the same with sets."""
    for node in unconditional_nodes(phase):
        if isinstance(node, ast.Assert):
            left, _, right = ast.unparse(node.test).partition(" == ")
            if left in ("pages(world)", "set(pages(world))") and not isinstance(node.test, ast.BoolOp):
                with contextlib.suppress(NameError):  # The value of a local variable is unknown, so it demands nothing.
                    return list(eval(right, phase.__globals__))
    return []
