"""The example in packaging/compose, filled in as a user would."""
import pathlib
import re
import shutil
import subprocess
from typing import Any, Optional

import yaml

from . import ROOT
from .isolation import ISOLATED
from .waiting import execute

FOLDER = pathlib.Path(ROOT, "packaging/compose")
ADDRESSES = {"on-premise": "10.0.0.1", "cloud": "10.0.0.2"}


class Example:
    """A copy of the example in the folder `clone`. The values replace those of example.env."""

    def __init__(self, clone: pathlib.Path, site: str, source: pathlib.Path = FOLDER, **values: Optional[str]) -> None:
        self.folder = clone / "packaging/compose"
        shutil.copytree(source, self.folder, ignore=shutil.ignore_patterns("dashboards"), dirs_exist_ok=True)
        for name in ("alerts", "dashboards"):
            shutil.copytree(f"{ROOT}/{name}", clone / name, dirs_exist_ok=True)
        shutil.copy(f"{ROOT}/packaging/sentinel-backup-run", self.folder.parent)
        shutil.copy(self.folder / "example.env", self.folder / ".env")
        self.edit(SITE=site, **values)

    def edit(self, **values: Optional[str]) -> None:
        """Changes .env. A variable takes the place of its line, even if that is a comment, and None deletes the line."""
        text = (self.folder / ".env").read_text()
        for name, value in values.items():
            line = "" if value is None else f"{name}={value}\n"
            found = re.search(rf"(?m)^(# )?{name}=.*\n", text)
            text = text[:found.start()] + line + text[found.end():] if found else text + line
        (self.folder / ".env").write_text(text)

    def variables(self) -> dict[str, str]:
        """The values of .env."""
        names = re.findall(r"(?m)^(\w+)=", (self.folder / ".env").read_text())
        script = f"set -a; . '{self.folder}/.env'; env -0"
        values = dict(entry.split("=", 1) for entry in execute(["bash", "-c", script], environment={}).split("\0") if entry)
        return {name: values[name] for name in names}

    def service_names(self) -> list[str]:
        return list(self._services())

    def service(self, name: str) -> dict[str, Any]:
        """Serves the tests that run without Compose, whose variables have the syntax of the shell.

        tests/packaging/compose/reference-design/run compares the result with that of Compose."""
        service = self._interpolated(self._services()[name])
        if "env_file" in service:
            service["environment"] = self.variables() | service.get("environment", {})
        if base := service.pop("extends", None):
            service |= self._interpolated(yaml.safe_load((self.folder / base["file"]).read_text())["services"][base["service"]])
        return service | {"scale": int(service.get("scale", 1))}

    def run_setup(self, etc: pathlib.Path, *arguments: str) -> str:
        """Runs the service `setup` without a container. `etc` stands for its /etc."""
        for volume in ("alertmanager", "prometheus"):
            (etc / volume).mkdir(exist_ok=True)
        environment = self.service("setup")["environment"] | {"SETUP_ETC": str(etc), "PATH": "/usr/bin:/bin"}
        return execute([str(self.folder / "setup/run"), *arguments], environment=environment)

    def alertmanager_command(self, etc: pathlib.Path, without_flag: str = "") -> list[str]:
        """Starts that service without a container, in the folder of `run_setup`. As in the official image, it finds only BusyBox."""
        programs = etc / "bin"
        programs.mkdir()
        execute(["busybox", "--install", "-s", str(programs)])
        (programs / "alertmanager").symlink_to(str(shutil.which("prometheus-alertmanager")))
        service = self.service("alertmanager")
        words = [word for word in service.get("entrypoint", ["alertmanager"]) + service["command"] if word.partition("=")[0] != without_flag]
        return ["env", f"PATH={programs}", *(re.sub("(?<=[ =])(/etc)?/(?=alertmanager)", "", word) for word in words)]

    def check_config(self, service: dict[str, Any], build: pathlib.Path) -> "subprocess.CompletedProcess[str]":
        """Runs the check of an exporter's service, with its host name, by which it finds its own machine."""
        program, *flags = (word.replace("/etc/sentinel", "config") for word in service["entrypoint"])
        with_hostname = [*ISOLATED, "sh", "-c", 'hostname "$0" && exec "$@"', service["hostname"]]
        return subprocess.run([*with_hostname, build / program, *flags, "--check-config"], cwd=self.folder, env=service["environment"],
                              capture_output=True, text=True, timeout=60)

    def _include(self) -> dict[str, Any]:
        """The file with the services, and those with further variables."""
        project = yaml.safe_load((self.folder / "compose.yml").read_text())
        return dict(project["include"][0])

    def _services(self) -> dict[str, Any]:
        return dict(yaml.safe_load((self.folder / self._include()["path"]).read_text())["services"])

    def _interpolated(self, value: Any) -> Any:
        text = yaml.safe_dump(value, default_style="'", width=1000).replace("$$", r"\$")
        # The included variables may use those of .env, which also take precedence.
        reads = "".join(f'. "./{name}"\n' for name in (".env", *self._include()["env_file"], ".env"))
        return yaml.safe_load(execute(["bash", "-e"], f"cd '{self.folder}'\n{reads}cat <<END\n{text}END\n", {}))
