"""Runs code in namespaces of its own, where it can create a Network. All its processes and mounts end with it."""
import os
import pickle
import shutil
import subprocess
import sys
import traceback
from typing import Any, Callable, TypeVar

from .machines import UNSHARE, Network, is_isolated

T = TypeVar("T")

# Another user than root gets the needed capabilities in a user namespace, and runs all servers itself.
AS_USER = ["--user", "--map-current-user", "--keep-caps"] if os.geteuid() != 0 else []
# The shell is process 1, where it reaps orphans.
ISOLATED = ["setpriv", "--pdeathsig", "KILL", *UNSHARE, *AS_USER, "env", "RIG_ISOLATED=1",
            f"PATH={os.environ['PATH']}:/usr/sbin", "bash", "-c", '"$@"; exit', "init"]
SKIPPED = 77  # An exit status that is a failure for every caller but ctest, where skips are allowed.


class TrialFailed(Exception):
    """The function raised an exception or did not end in time."""


def skip_without_namespaces() -> None:
    if subprocess.run([*ISOLATED, "true"], stderr=subprocess.DEVNULL).returncode != 0:
        print("[  SKIPPED ] network namespaces need root, or unprivileged user namespaces")
        sys.exit(SKIPPED)


def enter_network(build: str) -> Network:
    """Starts this whole program again in its own namespaces, and returns only there."""
    if not is_isolated():
        skip_without_namespaces()
        sys.exit(subprocess.run([*ISOLATED, sys.executable, "-B", *sys.argv], start_new_session=True).returncode)
    return Network(build)


def in_network(function: Callable[..., T], *arguments: Any, build: str, logs: str, seconds: float) -> T:
    """Returns function(network, *arguments), from a process of its own. Several threads may call this at once.

    The function must be in a module, not in the script. The directory `logs` is replaced by the logs of all services.
    """
    shutil.rmtree(logs, ignore_errors=True)
    os.makedirs(logs)
    command = [*ISOLATED, "env", "PYTHONPATH=" + ":".join(sys.path), sys.executable, "-BPu", "-m", __name__, build, logs]
    with open(logs + "/trial.log", "w+", encoding="utf-8") as log:
        try:
            # The scheduler shares the CPU among sessions, so a trial that is starting does not starve the others.
            subprocess.run(command, input=pickle.dumps((function, arguments)), stdout=log, stderr=log, timeout=seconds,
                           start_new_session=True)
            with open(logs + "/result.pickle", "rb") as file:
                succeeded, result = pickle.load(file)
        except subprocess.TimeoutExpired:
            raise TrialFailed(f"it did not end within {seconds:.0f} s") from None
        except FileNotFoundError:
            log.seek(0)
            raise TrialFailed((log.read().strip().splitlines() or ["it ended without a result"])[-1]) from None
    if not succeeded:
        raise TrialFailed(result)
    return result


def run_inside(build: str, logs: str) -> None:
    network = Network(build)
    try:
        function, arguments = pickle.load(sys.stdin.buffer)
        outcome = True, function(network, *arguments)
    except Exception as error:
        traceback.print_exc()
        outcome = False, " ".join(f"{type(error).__name__}: {error}".split())
    network.save_logs(logs)
    with open(logs + "/result.pickle", "wb") as file:
        pickle.dump(outcome, file)
    os._exit(0)  # A client may be stuck in a request.


if __name__ == "__main__":
    run_inside(*sys.argv[1:])
