"""Gives example_test the one released file that it reads."""
import pathlib

NAME = "compose/config/sentinel-rules.yml"


def releases() -> dict[str, dict[str, pathlib.Path]]:
    return {"0.5.0-93d0b4f9": {NAME: pathlib.Path(__file__).resolve().parents[1] / "interfaces/recorded" / NAME}}
