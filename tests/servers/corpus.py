"""Reads scenarios/servers/bugs/corpus.txt, and runs its scenarios."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path
from typing import Any, NamedTuple

FOLDER = Path(__file__).resolve().parents[2] / "scenarios/servers/bugs"
Result = dict[str, Any]  # What `fallacy run --json` prints.


class Bug(NamedTuple):
    name: str
    old: str
    fixed: str
    seeds: int
    check: str
    symptom: str = ""

    @property
    def product(self) -> str:
        return self.name.split("_")[0]

    def settings(self, is_fixed: bool) -> dict[str, str]:
        if is_fixed and "=" in self.fixed:
            setting, value = self.fixed.split("=", 1)
            return {"version": self.old, setting: value}
        return {"version": self.fixed if is_fixed else self.old}

    def run(self, program: Path, seed: int, is_fixed: bool) -> Result:
        command = [str(program), "run", str(FOLDER / f"{self.name}.json"), "--trust", "--json"]
        command += ["--seed", str(seed), "--set", "expect=" + json.dumps({self.check: "holds"})]
        for setting, value in self.settings(is_fixed).items():
            command += ["--set", f"nodes[0].config.{setting}={json.dumps(value)}"]
        done = subprocess.run(command, capture_output=True, text=True, timeout=300, check=False)
        if done.returncode not in (0, 1):
            raise RuntimeError(f"{self.name}, seed {seed}: exit code {done.returncode}\n{done.stderr}")
        result: Result = json.loads(done.stdout)
        return result

    def verdict(self, result: Result) -> Result:
        checks: list[Result] = result["checks"]
        return next(check for check in checks if check["name"] == self.check)

    def shows_in(self, result: Result) -> bool:
        check = self.verdict(result)
        return bool(check["verdict"] == "violated" and self.symptom in check["detail"])

    def passes_in(self, result: Result) -> bool:
        """The check holds, nothing else fails, and no note tells of a fault that never struck."""
        return bool(result["met"] and self.verdict(result)["verdict"] == "holds" and not result.get("notes"))


def bugs() -> list[Bug]:
    lines = (FOLDER / "corpus.txt").read_text().splitlines()
    rows = (line.split(maxsplit=5) for line in lines if line and not line.startswith("#"))
    return [Bug(name, old, fixed, int(seeds), *rest) for name, old, fixed, seeds, *rest in rows]
