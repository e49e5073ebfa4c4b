#!/usr/bin/env python3
"""Compares the processor time of each step of .ci/run with its budget.

    budgets.py --measure FILE    times a fixed piece of work, and writes its processor seconds into FILE
    budgets.py FOLDER            prints the folder's steps (*.time) against their budgets, scaled by FOLDER/machine

The budgets hold for a machine on which the fixed work takes REFERENCE_SECONDS. Times vary with the load, so the exit
code is 1 only if a step takes three times its budget, or has none. If a step outgrows its budget, move its slowest
tests to .ci/long before you raise the number.
"""
import json
import sys
import time
from pathlib import Path

REFERENCE_SECONDS = 0.3
FAILING_FACTOR = 3
MEASUREMENT_COUNT = 5

# Processor seconds of each step, with the processes that it starts.
BUDGETS = {
    "build": 400,
    "install": 150,
    "installed-program": 10,
    "pack": 50,
    "quick": 300,
    "quick-slow-set": 120,
    "Databases": 160,
    "Examples": 90,
    "Fence": 170,
    "Gaps": 20,
    "Interop": 800,
    "Net": 40,
    "Orders": 60,
    "Planted": 480,
    "Platforms": 100,
    "Programs": 170,
    "Runner": 270,
    "Testing": 200,
}

# `.ci/run --since` runs the two quick projects by themselves.
BUDGETS |= dict.fromkeys(["Engine", "Sim"], BUDGETS["quick"] + BUDGETS["quick-slow-set"])


def fixed_work_seconds() -> float:
    start = time.process_time()
    sorted(str(number * number % 1_000_003) for number in range(400_000))
    return time.process_time() - start


def check(folder: Path) -> int:
    scale = float((folder / "machine").read_text()) / REFERENCE_SECONDS
    steps = sorted((json.loads(file.read_text()) for file in folder.glob("*.time")), key=lambda it: it["start"])
    print(f"This machine needs {scale:.2f} times the processor time of the reference.")
    print(f"{'Step':20}{'processor':>11}{'budget':>9}{'used':>7}")
    failures = []
    for step in steps:
        name, seconds = step["name"], step["processor"]
        if name not in BUDGETS:
            failures.append(f"the step {name} has no budget in .ci/budgets.py")
            continue
        budget = BUDGETS[name] * scale
        print(f"{name:20}{seconds:9.0f} s{budget:7.0f} s{seconds / budget:7.0%}")
        if seconds > FAILING_FACTOR * budget:
            failures.append(f"the step {name} has taken {seconds:.0f} s, over three times its budget of {budget:.0f} s")
    for failure in failures:
        print(f"  Failed {failure}")
    return 1 if failures else 0


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["--measure", file]:
            Path(file).write_text(str(min(fixed_work_seconds() for _ in range(MEASUREMENT_COUNT))))
        case [folder] if (Path(folder) / "machine").is_file():
            sys.exit(check(Path(folder)))
        case _:
            sys.exit(__doc__)
