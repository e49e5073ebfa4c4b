#!/usr/bin/env python3
"""Packs a published program. `.ci/release` calls this for each platform."""

import argparse
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from packages import Build, pack_archive, pack_jar, pack_npm, pack_wheel
from platforms import PLATFORMS


def main() -> None:
    """Writes all kinds of files at the same time, because compressing them takes long."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("platform", choices=PLATFORMS)
    parser.add_argument("version")
    parser.add_argument("published", type=Path, help="the output of dotnet publish")
    parser.add_argument("out", type=Path)
    given = parser.parse_args()
    build = Build(PLATFORMS[given.platform], given.version, given.published)
    with ThreadPoolExecutor() as pool:
        started = [
            pool.submit(pack, build, given.out) for pack in [pack_archive, pack_wheel, pack_npm, pack_jar]
        ]
        for packing in started:
            packing.result()


if __name__ == "__main__":
    main()
