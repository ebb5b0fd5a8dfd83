"""Runs the commands that README.md and docs/ show, and checks their output, links and paths.

A ```console block holds commands after "$ ", each followed by its output, if the page quotes it.
"..." stands for text that is left out, within a line or as whole lines. A command must exit with
0, unless it ends in "# exit code N". The commands of a page share a scratch folder, into which a
block after "Save this as `NAME`:" is written.

    ```console long          runs only with --long, and without the other blocks
    ```console needs=THING   is skipped without THING; see OPTIONAL

Prints TAP.
"""

import argparse
import difflib
import os
import re
import shutil
import subprocess
import tempfile
from dataclasses import dataclass, field
from pathlib import Path

import tap

ROOT = Path(__file__).resolve().parent.parent
FOLDERS = ["sim", "nodes", "scenarios", "reports", "cli", "tests", "docs"]
GAP = "..."
PAGE = Path(os.environ.get("FALLACY_PAGE", ROOT / "build-page"))
CACHES = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
CACHE = Path(os.environ.get("FALLACY_CACHE") or CACHES / "fallacy")
OPTIONAL = {
    "page": (PAGE / "page.html").exists(),
    "tshark": shutil.which("tshark") is not None,
    **{product: (CACHE / "servers" / product / "default").exists() for product in ("etcd", "nats")},
    "old_etcd": all((CACHE / "servers/etcd" / version).exists() for version in ("3.4.16", "3.4.23")),
    **dict.fromkeys(("root", "slurm", "terminal"), False),  # No test may use these.
}
FENCE = re.compile(r"^```(.*)\n((?:.*\n)*?)```$", re.MULTILINE)


@dataclass
class Command:
    text: str
    quote: list = field(default_factory=list)


def commands_of(block):
    commands = []
    for line in block.splitlines():
        if commands and commands[-1].text.endswith("\\"):
            commands[-1].text += "\n" + line
        elif line.startswith("$ "):
            commands.append(Command(line[2:]))
        else:
            commands[-1].quote.append(line)
    return commands


def line_matches(quoted, line):
    return re.fullmatch(".*".join(map(re.escape, quoted.split(GAP))), line) is not None


def matches(quote, lines):
    reached = {0}  # How many lines the quote so far can stand for.
    for quoted in quote:
        if quoted == GAP:
            reached = set(range(min(reached, default=len(lines) + 1), len(lines) + 1))
        else:
            reached = {n + 1 for n in reached if n < len(lines) and line_matches(quoted, lines[n])}
    return len(lines) in reached


def align(quote, lines):
    """Pair quoted lines with the most similar real ones, in order."""
    best = [(0, {})] * (len(lines) + 1)
    for i, quoted in enumerate(quote):
        if quoted in ("", GAP):
            continue
        before, best = best, [best[0]]
        for n, line in enumerate(lines):
            score = 1 if line_matches(quoted, line) else difflib.SequenceMatcher(None, quoted, line).ratio()
            paired = [(before[n][0] + score, {**before[n][1], i: n})] if score > 0.4 else []
            best.append(max([best[n], before[n + 1], *paired], key=lambda choice: choice[0]))
    return best[-1][1]


def requote(quote, lines):
    """Quote `lines`, and leave out what the old quote left out."""
    new, last_i, last_n = [], -1, -1
    for i, n in [*align(quote, lines).items(), (len(quote), len(lines))]:
        between = lines[last_n + 1 : n]
        new += [GAP] if between and GAP in quote[last_i + 1 : i] else between
        if n < len(lines):
            new.append(quote[i] if line_matches(quote[i], lines[n]) else lines[n])
        last_i, last_n = i, n
    return new


def run(command, folder, env, update):
    """Return what is wrong with a command."""
    done = subprocess.run(
        ["bash", "-o", "pipefail", "-c", command.text],
        cwd=folder,
        env=env,
        text=True,
        check=False,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
    )
    lines = [line.rstrip() for line in done.stdout.splitlines()]
    code = re.search(r"# exit code (\d+)$", command.text)
    if done.returncode != (int(code[1]) if code else 0):
        return [f"$ {command.text}", f"exited with {done.returncode}:", *lines[-20:]]
    if not command.quote or matches(command.quote, lines):
        return []
    new = requote(command.quote, lines)
    if update:
        command.quote = new
        return []
    return [f"$ {command.text}", *difflib.unified_diff(command.quote, new, "quoted", "real", lineterm="")]


def prepare(folder, program, text):
    """Make `folder` look like the root of a built source tree; return the environment."""
    for name in FOLDERS:
        (folder / name).symlink_to(ROOT / name)
    (folder / "build").mkdir()
    (folder / "build/fallacy").symlink_to(program)
    env = {**os.environ, "PATH": f"{folder}/build:{os.environ['PATH']}"}
    env |= {"FALLACY": str(program), "FALLACY_PAGE": str(PAGE)}
    if "$(pkg-config" in text:  # Stands in for `sudo meson install`.
        stage = folder / "installed"
        install = ["meson", "install", "--tags", "devel", "--no-rebuild", "--quiet"]
        subprocess.run([*install, "-C", program.parent, "--destdir", stage], check=True)
        env["PKG_CONFIG_PATH"] = str(next(stage.rglob("fallacy.pc")).parent)
        env["PKG_CONFIG_SYSROOT_DIR"] = str(stage)
    return env


def check_commands(page, options):
    """Yield a name and the problems of each block that is due."""
    text = page.read_text()
    updated = text
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        env = prepare(folder, options.program, text)
        for block in FENCE.finditer(text):
            language, *marks = block[1].split() or [""]
            before = text[: block.start()]
            if saved := re.search(r"Save\sthis\sas\s`([^`]+)`:\n\n$", before):
                (folder / saved[1]).write_text(block[2])
            if language != "console":
                continue
            line = before.count("\n") + 1
            title = f"{os.path.relpath(page, ROOT)}:{line}"
            needs = {mark.removeprefix("needs=") for mark in marks if mark != "long"}
            if ("long" in marks) != options.long:
                continue
            if not all(OPTIONAL[thing] for thing in needs):
                yield f"{title} # SKIP needs {', '.join(sorted(needs))}", []
                continue
            commands = commands_of(block[2])
            yield title, [line for c in commands for line in run(c, folder, env, options.update)]
            body = "".join(f"{line}\n" for c in commands for line in [f"$ {c.text}", *c.quote])
            updated = updated.replace(block[0], f"```{block[1]}\n{body}```")
    if updated != text:
        page.write_text(updated)


def anchors(page):
    headings = re.findall(r"^#+ (.*)", FENCE.sub("", page.read_text()), re.MULTILINE)
    return {re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-") for heading in headings}


def check_references(page):
    """Yield the broken links and paths of a page, and commands that no test would run."""
    text = page.read_text()
    prose = FENCE.sub("", text)
    for link in re.findall(r"\]\((?!https?:)([^)\s]+)\)", prose):
        path, _, anchor = link.partition("#")
        target = page.parent / path if path else page
        if not target.exists() or (anchor and anchor not in anchors(target)):
            yield f"broken link: {link}"
    if page.parent.name == "reference":  # Its paths include those of other projects.
        return
    for path in re.findall(rf"(?<![\w/.-])(?:{'|'.join(FOLDERS)})/[\w/.*-]*", text):
        if not any(any(base.glob(path.rstrip("./"))) for base in (ROOT, page.parent)):
            yield f"no such path: {path}"
    if re.search(r"^```(sh|bash|shell)\b", text, re.MULTILINE) or "\n\n    " in prose:
        yield "commands belong in a console block"


def check_itself(options):
    """Yield the pages on which this test gives the wrong verdict."""
    cases = {
        "```console\n$ seq 12\n1\n...\n1...\n12\n```\n[a](#title) `tests/meson.build`": True,
        "```console\n$ false # exit code 1\n```": True,
        "Save this as `x`:\n\n```text\nhello\n```\n```console\n$ cat x\nhello\n```": True,
        "```console\n$ seq 3\n1\n3\n```": False,
        "```console\n$ seq 3\n...\n2\n```": False,
        "```console\n$ seq 3\n...\n4\n...\n```": False,
        "```console\n$ false | cat\n```": False,
        "```console\n$ true # exit code 1\n```": False,
        "```sh\ntrue\n```": False,
        "[a](missing.md)": False,
        "[a](#missing)": False,
        "`tests/missing`": False,
    }
    strict = argparse.Namespace(program=options.program, long=False, update=False)
    with tempfile.TemporaryDirectory() as name:
        page = Path(name) / "page.md"
        for text, good in cases.items():
            page.write_text(f"# Title\n\n{text}\n")
            failed = any(check_references(page)) or any(p for _, p in check_commands(page, strict))
            if failed == good:
                yield f"wrong verdict on {text!r}"
    if requote(["one", GAP, "fuor", GAP], ["one", "two", "three", "four", "five"]) != [
        "one",
        GAP,
        "four",
        GAP,
    ]:
        yield "--update writes a wrong quote"


def results(options):
    found = (page for folder in FOLDERS for page in sorted((ROOT / folder).rglob("*.md")))
    ours = [page for page in found if not {"node_modules", "test-results"} & set(page.parts)]
    pages = options.pages or [ROOT / "README.md", *ours]
    if not options.long:
        yield "this test accepts and rejects its own examples", list(check_itself(options))
        yield "links and paths", [f"{page}: {each}" for page in pages for each in check_references(page)]
    for page in pages:
        yield from check_commands(page, options)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument(
        "program", type=lambda name: Path(name).resolve(), help="fallacy, in its build folder"
    )
    parser.add_argument("pages", nargs="*", type=Path, help="the default is all")
    parser.add_argument("--long", action="store_true", help="run only the blocks marked as long")
    parser.add_argument("--update", action="store_true", help="rewrite wrong quotes; review the diff")
    tap.report(results(parser.parse_args()))


main()
