"""The example in packaging/compose, filled in as a user would."""
import pathlib
import re
import shutil
from typing import Any, Optional

import yaml

from . import ROOT
from .waiting import execute

FOLDER = pathlib.Path(ROOT, "packaging/compose")
ADDRESSES = {"on-premise": "10.0.0.1", "cloud": "10.0.0.2"}


class Example:
    """A copy of the example in the folder `clone`. The values replace those of example.env, and None deletes a line."""

    def __init__(self, clone: pathlib.Path, site: str, source: pathlib.Path = FOLDER, **values: Optional[str]) -> None:
        self.folder = clone / "packaging/compose"
        shutil.copytree(source, self.folder, ignore=shutil.ignore_patterns("dashboards"), dirs_exist_ok=True)
        for name in ("alerts", "dashboards"):
            shutil.copytree(f"{ROOT}/{name}", clone / name, dirs_exist_ok=True)
        if site == "cloud":
            values = {"SITE": site, "LISTEN_ADDRESS": "${CLOUD_ADDRESS}"} | values
        lines = dict(re.findall(r"(?m)^(\w+)=(.*)", (source / "example.env").read_text())) | values
        (self.folder / ".env").write_text("".join(f"{name}={value}\n" for name, value in lines.items() if value is not None))
        self._names = [name for name, value in lines.items() if value is not None]

    def service(self, name: str) -> dict[str, Any]:
        """Serves the tests that run without Compose, whose variables have the syntax of the shell.

        tests/reference-design/run compares the result with that of Compose."""
        service = yaml.safe_load((self.folder / "compose.yml").read_text())["services"][name]
        if "env_file" in service:
            service["environment"] = {key: f"${key}" for key in self._names} | service.get("environment", {})
        service = self._interpolated(service)
        if base := service.pop("extends", None):
            service |= self._interpolated(yaml.safe_load((self.folder / base["file"]).read_text())["services"][base["service"]])
        return service | {"scale": int(service.get("scale", 1))}

    def run_setup(self, etc: pathlib.Path, *arguments: str) -> str:
        """Runs the service `setup` without a container. `etc` stands for its /etc."""
        (etc / "alertmanager").mkdir(exist_ok=True)
        environment = self.service("setup")["environment"] | {"SETUP_ETC": str(etc), "PATH": "/usr/bin:/bin"}
        return execute([str(self.folder / "setup/run"), *arguments], environment=environment)

    def _interpolated(self, value: Any) -> Any:
        text = yaml.safe_dump(value, default_style="'", width=1000)
        return yaml.safe_load(execute(["bash", "-e"], f". '{self.folder}/.env'\ncat <<END\n{text}END\n", {}))
