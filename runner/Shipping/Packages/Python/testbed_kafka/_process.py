"""Owns one process of `testbed test-cluster`."""

import json
import os
import select
import subprocess
import sys
import threading
from contextlib import suppress
from typing import Any

from ._program import cannot_run, program_path
from ._routes import ClusterError


class ClusterProcess:
    """Starts the command, and waits for its addresses."""

    def __init__(self, flags: list[str]) -> None:
        command = [program_path(), "test-cluster", "--while-input", "--flags-in-environment"]
        variables = {**os.environ, "TESTBED_CLUSTER_FLAGS": "\x1f".join(flags)}  # they may have passwords
        pipe = subprocess.PIPE
        try:
            self._process = subprocess.Popen(command, stdin=pipe, stdout=pipe, stderr=pipe, env=variables)
        except OSError as error:
            raise ClusterError(cannot_run(error)) from error
        assert self._process.stdout is not None
        try:
            line = self._process.stdout.readline()
        except BaseException:
            self._process.communicate()
            raise
        if not line:
            reason = self._process.communicate()[1].decode(errors="replace").strip()
            raise ClusterError(f"The cluster did not start (exit code {self._process.returncode}). {reason}")
        self.description: dict[str, Any] = json.loads(line)
        self._logging = threading.Thread(target=self._pass_log_on, name="testbed log", daemon=True)
        self._logging.start()

    @property
    def is_closed(self) -> bool:
        """Whether `close` was called."""
        return self._process.returncode is not None

    def close(self) -> None:
        """Ends the process, and waits until it has deleted its data."""
        if self.is_closed:
            return
        assert self._process.stdin is not None
        with self._process:
            if sys.platform == "win32":
                self._process.stdin.close()
            else:
                self._process.terminate()  # a forked process would keep the input open
            self._logging.join()
        if self._process.returncode != 0:
            raise ClusterError(f"The cluster ended with code {self._process.returncode}; see standard error.")

    def _pass_log_on(self) -> None:
        # A daemon thread must not hold the lock of a buffered stream when Python exits.
        assert self._process.stderr is not None
        descriptor = self._process.stderr.fileno()
        while chunk := _read(descriptor):
            with suppress(OSError):
                os.write(2, chunk)


def _read(descriptor: int) -> bytes:
    """Under gevent and eventlet the pipe does not block, and their select lets other code run."""
    while True:
        try:
            return os.read(descriptor, 65536)
        except BlockingIOError:
            select.select([descriptor], [], [])
