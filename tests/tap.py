"""Prints the results of the Python tests as TAP."""

import os
import sys
import tempfile
import traceback
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import NoReturn

Result = tuple[str, list[str]]  # A name and the problems; without any, the test has passed.


class Skip(Exception):
    """Raised by a test that cannot run here, with the reason."""


def report(results: Iterable[Result]) -> NoReturn:
    """Prints each result when it arrives. Exits with 1 if one has problems, or there is none."""
    count, failed = 0, False
    for count, (name, problems) in enumerate(results, 1):
        print(f"{'not ok' if problems else 'ok'} {count} - {name}")
        for line in "\n".join(problems).splitlines():
            print(f"# {line}")
        sys.stdout.flush()
        failed |= bool(problems)
    print(f"1..{count}")
    sys.exit(failed or count == 0)


def attempt(name: str, test: Callable[[], object]) -> Result:
    try:
        test()
    except Skip as why:
        return f"{name} # SKIP {why}", []
    except Exception:
        return name, [traceback.format_exc()]
    return name, []


def outcomes(names: Mapping[str, Callable[[], object]], prefix: str) -> Iterator[Result]:
    for name in [name for name in names if name.startswith(prefix)]:
        with tempfile.TemporaryDirectory() as folder:
            os.chdir(folder)
            yield attempt(name, names[name])


def run(names: Mapping[str, Callable[[], object]], prefix: str = "test_") -> NoReturn:
    """Runs the functions whose names begin with the prefix, each in an empty folder."""
    report(outcomes(names, prefix))
