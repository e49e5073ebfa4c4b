#!/usr/bin/env python3
"""Measures the steps of .ci/run.

    timed.py FILE COMMAND...    runs the command, writes its times into FILE, and ends with its exit code
    timed.py --print FOLDER     prints the times of the folder's files *.time

A process's time includes that of the children for which it has waited. The shared compiler is no such child, so the
step `build` gets its time too. The time of a test project is that of its test host, read each second.
"""
import json
import os
import re
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from dataclasses import asdict, dataclass
from pathlib import Path

TICKS_PER_SECOND = os.sysconf("SC_CLK_TCK")
TEST_HOST = re.compile(rb"Testbed\.Tests\.(\w+)\.runtimeconfig\.json")


@dataclass
class Span:
    """Times in seconds."""

    start: float
    wall: float = 0
    processor: float = 0


def machine_ticks() -> tuple[int, int]:
    """Returns the idle ticks and all ticks of the processors."""
    ticks = [int(word) for word in Path("/proc/stat").read_text().split()[1:9]]
    return ticks[3] + ticks[4], sum(ticks)


def read(path: str) -> bytes:
    try:
        return Path(path).read_bytes()
    except OSError:    # the process has ended
        return b""


def process_fields() -> dict[int, list[bytes]]:
    """Returns the fields of /proc/PID/stat that follow the name of each process."""
    return {int(name): read(f"/proc/{name}/stat").rpartition(b")")[2].split()
            for name in os.listdir("/proc") if name.isdigit()}


def processor_seconds(fields: list[bytes]) -> float:
    return sum(map(int, fields[11:15])) / TICKS_PER_SECOND


def compiler_seconds() -> float:
    return sum(processor_seconds(fields) for pid, fields in process_fields().items()
               if b"VBCSCompiler" in read(f"/proc/{pid}/cmdline"))


def test_hosts(root: int) -> Iterator[tuple[str, float]]:
    """Yields the project and the processor seconds of each test host below the process."""
    fields = process_fields()
    waiting = [root]
    while waiting:
        parent = waiting.pop()
        for child in [pid for pid, own in fields.items() if own and int(own[1]) == parent]:
            if host := TEST_HOST.search(read(f"/proc/{child}/cmdline")):
                yield host[1].decode(), processor_seconds(fields[child])
            else:
                waiting.append(child)


def watch(process: subprocess.Popen[bytes]) -> dict[str, Span]:
    """Waits for the end of the process, and returns the times of its test projects."""
    projects: dict[str, Span] = {}
    while True:
        try:
            process.wait(timeout=1)
            return projects
        except subprocess.TimeoutExpired:
            for name, seconds in test_hosts(process.pid):
                span = projects.setdefault(name, Span(time.time()))
                span.wall = time.time() - span.start
                span.processor = max(span.processor, seconds)


def run(file: Path, command: list[str]) -> int:
    # A shell ignores SIGINT for its background jobs, and tests that send it would be skipped. A handler is not
    # inherited, so the command gets the default.
    started: list[subprocess.Popen[bytes]] = []
    for number in (signal.SIGINT, signal.SIGQUIT, signal.SIGTERM):
        signal.signal(number, lambda *_: started[0].terminate() if started else sys.exit(1))

    step = Span(time.time())
    idle_before, all_before = machine_ticks()
    compiler_before = compiler_seconds()
    started.append(subprocess.Popen(command))
    projects = watch(started[0])
    idle_after, all_after = machine_ticks()

    step.wall = time.time() - step.start
    waited_for = os.times().children_user + os.times().children_system
    step.processor = max(waited_for, sum(span.processor for span in projects.values()))
    if file.stem == "build":
        step.processor += max(0, compiler_seconds() - compiler_before)
    idle = (idle_after - idle_before) / max(1, all_after - all_before)
    parts = {name: asdict(span) for name, span in projects.items() if name != file.stem}
    file.write_text(json.dumps(asdict(step) | {"name": file.stem, "idle": idle, "projects": parts}))
    code = started[0].returncode
    return code if code >= 0 else 128 - code


def print_times(folder: Path) -> None:
    steps = sorted((json.loads(file.read_text()) for file in folder.glob("*.time")), key=lambda it: it["start"])

    def row(name: str, span: dict[str, float]) -> str:
        return f"{name:20}{span['start'] - steps[0]['start']:7.0f} s{span['wall']:7.0f} s{span['processor']:9.0f} s"

    print(f"{'Step':20}{'start':>9}{'wall':>9}{'processor':>11}  machine idle")
    for step in steps:
        print(f"{row(step['name'], step)}{step['idle']:14.0%}")
        for name, span in step["projects"].items():
            print(row(f"  {name}", span))


if __name__ == "__main__":
    if sys.argv[1] == "--print":
        print_times(Path(sys.argv[2]))
    else:
        sys.exit(run(Path(sys.argv[1]), sys.argv[2:]))
