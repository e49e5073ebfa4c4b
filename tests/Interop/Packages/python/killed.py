"""Kills pytest, while a forked process keeps the cluster's input open."""

import os
import signal
import time
from pathlib import Path

from test_fixture import describe

from testbed_kafka import Cluster


def test_the_runner_is_killed(testbed: Cluster) -> None:
    cluster = describe(testbed)
    Path("cluster.txt").write_text(f"{cluster['processId']} {cluster['dataDirectory']}")
    if os.fork() == 0:
        while Path(cluster["dataDirectory"]).exists() and Path("cluster.txt").exists():
            time.sleep(0.1)
    os.kill(os.getpid(), signal.SIGKILL)
