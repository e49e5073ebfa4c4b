"""Puts a built program into an archive, and into the packages for Python, Node.js and Java."""

import base64
import hashlib
import json
import os
import subprocess
import tempfile
from dataclasses import dataclass
from pathlib import Path

from archives import Files, files_in, write_tgz, write_txz, write_zip
from platforms import PLATFORMS, Platform

SOURCES = Path(__file__).resolve().parent.parent
NOTICES = "THIRD-PARTY-NOTICES.txt"
SUMMARY = "Kafka-compatible brokers and a schema registry for tests, with faults on demand."

_JUNIT_JARS = ["junit-jupiter-api", "junit-platform-commons", "apiguardian-api"]
JUNIT = os.environ.get("JUNIT_CLASSPATH") or os.pathsep.join(
    f"/usr/share/java/{it}.jar" for it in _JUNIT_JARS
)


@dataclass(frozen=True)
class Build:
    """The output of `dotnet publish` for one platform."""

    platform: Platform
    version: str
    folder: Path

    def files(self, prefix: str) -> Files:
        """Returns the program, and the licences of its libraries."""
        return {prefix + name: (self.folder / name).read_bytes() for name in [self.platform.program, NOTICES]}

    def stamp(self, files: Files) -> Files:
        """Writes the version into source files."""
        return {name: text.replace(b"PACKAGE_VERSION", self.version.encode()) for name, text in files.items()}


def pack_archive(build: Build, out: Path) -> None:
    """Writes the program alone."""
    name = f"testbed-{build.version}-{build.platform.name}"
    files = build.files(f"{name}/")
    if build.platform.is_windows:
        write_zip(out / f"{name}.zip", files)
    else:
        write_txz(out / f"{name}.tar.xz", files, is_x86=build.platform.node_processor == "x64")


def pack_wheel(build: Build, out: Path) -> None:
    """Writes a wheel for any Python 3 on the platform."""
    name, tag = f"testbed_kafka-{build.version}", f"py3-none-{build.platform.wheel_tag}"
    texts = {
        "METADATA": [
            "Metadata-Version: 2.1",
            "Name: testbed-kafka",
            f"Version: {build.version}",
            f"Summary: {SUMMARY}",
            "Requires-Python: >=3.9",
            "Classifier: Framework :: Pytest",
            "Classifier: Typing :: Typed",
            "Description-Content-Type: text/markdown",
            "",
            (SOURCES / "Python/README.md").read_text(encoding="utf-8"),
        ],
        "WHEEL": ["Wheel-Version: 1.0", "Generator: testbed", "Root-Is-Purelib: false", f"Tag: {tag}"],
        "entry_points.txt": [
            "[console_scripts]",
            "testbed = testbed_kafka._program:main",
            "[pytest11]",
            "testbed = testbed_kafka.plugin",
        ],
    }
    files = build.stamp(files_in(SOURCES / "Python/testbed_kafka", "testbed_kafka/"))
    files |= build.files("testbed_kafka/bin/")
    files |= {f"{name}.dist-info/{file}": _text(lines) for file, lines in texts.items()}
    record = f"{name}.dist-info/RECORD"
    files[record] = _text([*(_record_line(*file) for file in files.items()), f"{record},,"])
    write_zip(out / f"{name}-{tag}.whl", files)


def pack_npm(build: Build, out: Path) -> None:
    """Writes the common package, and the platform's package with the program."""
    sources = SOURCES / "Node"
    with tempfile.TemporaryDirectory() as compiled:
        subprocess.run([sources / "node_modules/.bin/tsc", "-p", sources, "--outDir", compiled], check=True)
        files = files_in(Path(compiled), "package/lib/")

    # npm would ask its registry for optional dependencies, where anybody may take these names.
    names = [_npm_name(platform) for platform in PLATFORMS.values()]
    common = json.loads((sources / "package.json").read_bytes())
    del common["devDependencies"]
    common["version"] = build.version
    common["peerDependencies"] = dict.fromkeys(names, build.version)
    common["peerDependenciesMeta"] = {name: {"optional": True} for name in names}
    files["package/README.md"] = (sources / "README.md").read_bytes()
    write_tgz(out / f"testbed-kafka-{build.version}.tgz", _npm_manifest(common) | files)

    own = {
        "name": _npm_name(build.platform),
        "version": build.version,
        "description": "The program of testbed-kafka for one platform.",
        "os": [build.platform.node_system],
        "cpu": [build.platform.node_processor],
        "preferUnplugged": True,
    }
    write_tgz(out / f"{own['name']}-{build.version}.tgz", _npm_manifest(own) | build.files("package/bin/"))


def pack_jar(build: Build, out: Path) -> None:
    """Writes the platform's jar, and a jar of its sources for editors."""
    name, classifier = f"testbed-junit-{build.version}", build.platform.jar_classifier
    sources = build.stamp(files_in(SOURCES / "Java/testbed", "testbed/"))
    manifest = [
        "Manifest-Version: 1.0",
        "Main-Class: testbed.junit.Program",
        "Automatic-Module-Name: testbed.junit",
        f"Implementation-Version: {build.version}",
    ]
    pom = {"META-INF/maven/testbed/testbed-junit/pom.xml": (SOURCES / "Java/pom.xml").read_bytes()}
    files = {"META-INF/MANIFEST.MF": _text(manifest)} | build.stamp(pom) | _compile_java(sources)
    write_zip(out / f"{name}-{classifier}.jar", files | build.files(f"testbed/junit/{classifier}/"))
    write_zip(out / f"{name}-sources.jar", sources)


def _compile_java(sources: Files) -> Files:
    with tempfile.TemporaryDirectory() as scratch:
        for name, text in sources.items():
            Path(scratch, Path(name).name).write_bytes(text)
        checks = ["-Xlint:all,-path", "-Xdoclint:all,-missing", "-Werror"]
        command = ["javac", "--release", "11", "-g", *checks, "-cp", JUNIT, "-d", f"{scratch}/classes"]
        subprocess.run([*command, *Path(scratch).glob("*.java")], check=True)
        return files_in(Path(scratch, "classes"), "")


def _npm_name(platform: Platform) -> str:
    return f"testbed-kafka-{platform.node_system}-{platform.node_processor}"


def _npm_manifest(members: object) -> Files:
    return {"package/package.json": _text([json.dumps(members, indent=2)])}


def _record_line(name: str, content: bytes) -> str:
    digest = base64.urlsafe_b64encode(hashlib.sha256(content).digest()).rstrip(b"=").decode()
    return f"{name},sha256={digest},{len(content)}"


def _text(lines: list[str]) -> bytes:
    return "".join(f"{line}\n" for line in lines).encode()
