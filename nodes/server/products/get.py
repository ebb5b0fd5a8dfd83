#!/usr/bin/env python3
"""Fetches one release of a server for `fallacy servers get`: get.py FOLDER VERSION SOURCES.

SOURCES is the array "sources" of a product.json. The first source that has the version is used; for
the version "default", the first of all. The package clients decide which registries they ask.
FOLDER appears at once or not at all, with bin/, lib/ or jars/, and release.json. After a failure,
the standard output has the reason.
"""

import fcntl
import fnmatch
import hashlib
import json
import os
import re
import shutil
import signal
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

Source = dict[str, Any]


class Failure(Exception):
    """A sentence for the user."""


def client(*names: str) -> str:
    """The first of these programs that is installed."""
    for name in names:
        if shutil.which(name):
            return name
    raise Failure(f"this release is fetched with {' or '.join(names)}, which is not installed")


def run(command: list[str], folder: Path, **environment: str) -> str:
    done = subprocess.run(
        command, cwd=folder, env={**os.environ, "LC_ALL": "C", **environment}, stdin=subprocess.DEVNULL,
        capture_output=True, text=True, errors="replace", check=False,
    )
    if done.returncode != 0:
        last = "\n".join((done.stdout + done.stderr).strip().splitlines()[-12:])
        raise Failure(f"`{' '.join(command[:4])} ...` failed:\n{last}")
    return done.stdout


def keep(source: Source, tree: Path, release: Path) -> None:
    """Copy the source's programs, libraries and jars out of unpacked packages, with what they need."""
    for folder, key in (("bin", "programs"), ("lib", "libraries"), ("jars", "jars")):
        for pattern in source.get(key, []):
            found = sorted(path for path in tree.glob(pattern) if path.is_file())
            if not found:
                raise Failure(f"the packages have no file {pattern}")
            (release / folder).mkdir(exist_ok=True)
            for path in found:
                shutil.copy(path, release / folder / path.name)
    folders = ":".join(str(path) for pattern in ("lib", "lib/*-linux-gnu", "usr/lib", "usr/lib/*-linux-gnu")
                       for path in tree.glob(pattern))
    for program in [*release.glob("bin/*"), *release.glob("lib/*")]:
        listing = subprocess.run(["ldd", str(program)], env={**os.environ, "LD_LIBRARY_PATH": folders},
                                 capture_output=True, text=True, check=False).stdout  # Fails if static.
        for name, place in re.findall(r"^\s*(\S+) => (.*?)(?: \(0x\w+\))?$", listing, re.MULTILINE):
            if place == "not found":
                raise Failure(f"{program.name} needs the library {name}, which is not installed")
            if tree in Path(place).parents:
                (release / "lib").mkdir(exist_ok=True)
                shutil.copy(place, release / "lib" / name)


def debian_version(source: Source, work: Path) -> str:
    """The upstream version of the first package; "" if apt does not know it."""
    policy = run([client("apt-cache"), "policy", source["packages"][0]], work)
    found = re.search(r"Candidate: (?:\d+:)?(\d[\d.]*)", policy)
    return found[1] if found else ""


def from_debian(source: Source, version: str, work: Path, release: Path) -> None:
    packages = list(source["packages"])
    if source.get("programs") or source.get("libraries"):
        plan = run([client("apt-get"), "--simulate", "--no-install-recommends", "install", *packages], work)
        packages += re.findall(r"^Inst (lib\S+) \(", plan, re.MULTILINE)  # Those that are missing.
    run([client("apt-get"), "download", *sorted(set(packages))], work)
    for package in sorted(work.glob("*.deb")):
        run([client("dpkg"), "-x", package.name, "tree"], work)
    keep(source, work / "tree", release)


def from_conda(source: Source, version: str, work: Path, release: Path) -> None:
    run([client("micromamba", "mamba", "conda"), "create", "--yes", "--quiet", "--prefix", str(work / "env"),
         "--override-channels", "--channel", "conda-forge", f"{source['package']}=={version}"],
        work, CONDA_PKGS_DIRS=str(work / "packages"))
    # Installing writes the folder's name into the files, so take them as they were published.
    tree = work / "tree"
    for index in sorted((work / "packages").rglob("info/index.json")):
        for part in ("bin", "lib"):
            if (index.parent.parent / part).is_dir():
                shutil.copytree(index.parent.parent / part, tree / part, symlinks=True, dirs_exist_ok=True)
    keep(source, tree, release)


def from_go(source: Source, version: str, work: Path, release: Path) -> None:
    """A module cannot be installed if it replaces others, so "main" may give a program that imports it."""
    go = client("go")
    run([go, "mod", "init", "release"], work)
    run([go, "get", f"{source['module']}@v{version}"], work)
    if "main" in source:
        (work / "main.go").write_text("\n".join(source["main"]) + "\n")
    run([go, "build", "-mod=mod", "-trimpath", "-buildvcs=false", "-o",
         str(release / "bin" / source["program"]), "." if "main" in source else source["module"]],
        work, CGO_ENABLED="0")


def from_maven(source: Source, version: str, work: Path, release: Path) -> None:
    def dependency(artifact: str) -> str:
        group, name, number = artifact.replace("{version}", version).split(":")
        without = "".join(f"<exclusion><groupId>{other}</groupId><artifactId>*</artifactId></exclusion>"
                          for other in source.get("without", []))
        return (f"<dependency><groupId>{group}</groupId><artifactId>{name}</artifactId>"
                f"<version>{number}</version><exclusions>{without}</exclusions></dependency>")

    (work / "pom.xml").write_text(
        "<project><modelVersion>4.0.0</modelVersion><groupId>release</groupId><artifactId>release</artifactId>"
        f"<version>1</version><dependencies>{''.join(map(dependency, source['artifacts']))}</dependencies>"
        "</project>")
    run([client("mvn"), "--batch-mode", "--quiet", "dependency:copy-dependencies", "-DincludeScope=runtime",
         f"-DoutputDirectory={release / 'jars'}"], work)


FETCHERS: dict[str, Callable[[Source, str, Path, Path], None]] = {
    "debian": from_debian, "conda-forge": from_conda, "go": from_go, "maven": from_maven,
}


def choose(sources: list[Source], wanted: str, work: Path) -> tuple[Source, str]:
    """The source that has the version, and the version's number."""
    offers = []
    for source in sources:
        if source["from"] != "debian":
            if wanted == "default" and "default" in source:
                return source, source["default"]
            if wanted != "default" and any(fnmatch.fnmatch(wanted, each) for each in source["versions"]):
                return source, wanted
            offers.append(f"{', '.join(source['versions'])} from {source['from']}")
        elif wanted == "default" or shutil.which("apt-cache"):
            version = debian_version(source, work)
            if version and wanted in ("default", version):
                return source, version
            if wanted == "default":
                raise Failure(f"apt knows no package {source['packages'][0]}; run `apt-get update`, "
                              "or name a version")
            offers += [f"{version} from debian"] if version else []
    raise Failure(f"no source has the version {wanted}; there are {'; '.join(offers) or 'none'}")


def digest_of(release: Path) -> str:
    digest = hashlib.sha256()
    about = release / "release.json"
    for path in sorted(path for path in release.rglob("*") if path.is_file() and path != about):
        digest.update(f"{path.relative_to(release)}\0{path.stat().st_size}\0".encode() + path.read_bytes())
    return digest.hexdigest()


def is_intact(folder: Path) -> bool:
    try:
        return bool(json.loads((folder / "release.json").read_text())["sha256"] == digest_of(folder))
    except (OSError, ValueError, KeyError, TypeError):
        return False


def get(folder: Path, wanted: str, sources: list[Source]) -> None:
    if is_intact(folder):  # The cache may be read-only.
        return
    folder.parent.mkdir(parents=True, exist_ok=True)
    with open(folder.with_name(f".{folder.name}.lock"), "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if is_intact(folder):
            return
        if folder.exists():
            print(f"fallacy servers: {folder} is damaged, so it is fetched again", file=sys.stderr)
        work = folder.with_name(f".{folder.name}.work")
        shutil.rmtree(work, ignore_errors=True)  # A killed fetch may have left it.
        release = work / "release"
        release.mkdir(parents=True)
        try:
            source, version = choose(sources, wanted, work)
            FETCHERS[source["from"]](source, version, work, release)
            for path in release.rglob("*"):  # Servers can see modes.
                path.chmod(0o755 if path.is_dir() or path.parent.name == "bin" else 0o644)
            about = {"version": version, "from": source["from"], "sha256": digest_of(release)}
            (release / "release.json").write_text(json.dumps(about) + "\n")
            shutil.rmtree(folder, ignore_errors=True)
            release.rename(folder)
        finally:
            shutil.rmtree(work, ignore_errors=True)


def main() -> int:
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    os.umask(0o022)
    try:
        get(Path(sys.argv[1]).resolve(), sys.argv[2], json.loads(sys.argv[3]))
    except PermissionError as failure:
        print(f"cannot write to {failure.filename}; set FALLACY_CACHE to a folder of your own", end="")
        return 2
    except (Failure, OSError) as failure:
        print(str(failure)[:1900], end="")
        return 2
    except KeyError as key:
        print(f"in the description's \"sources\", {key} is missing or unknown", end="")
        return 2
    except (IndexError, TypeError, ValueError, AttributeError) as error:
        print(f"in the description's \"sources\", a value has the wrong form ({error})", end="")
        return 2
    except KeyboardInterrupt:
        return 130
    return 0


if __name__ == "__main__":
    sys.exit(main())
