"""The pytest plugin with the fixture `testbed`."""

from collections.abc import Generator, Iterator
from contextlib import suppress
from typing import Any

import pytest

from . import Cluster, ClusterError

_running = pytest.StashKey[Cluster]()
_request = pytest.StashKey[pytest.FixtureRequest]()
_used = pytest.StashKey[list[Cluster]]()  # by the test before

_NUMBERS = {
    "brokers": (1, "number of Testbed's brokers; three survive a killed one"),
    "first_broker_id": (1, "id of the first broker"),
    "registry_port": (0, "port of the schema registry; 0 for a free one"),
    "control_port": (0, "port of the routes that control the cluster; 0 for a free one"),
}
_LISTS = {
    "topics": "topics that exist from the start, as NAME[:PARTITIONS]",
    "ports": "ports of the first brokers",
}
_PAIRS = {
    "settings": "settings of the brokers, one name=value a line",
    "users": "users for SASL, one name=password a line",
}
_TEXTS = {
    "sasl": "clients must log in: PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512",
    "container_host": "name under which containers reach this machine",
}
_SWITCHES = {
    "tls": "clients must use TLS",
    "sync_topic_creation": "a Metadata request that creates a topic waits for it",
    "clean_each_test": "delete all records and the empty groups before each test",
    "keep_data": "copy the brokers' files when a test fails",
}


def pytest_addoption(parser: pytest.Parser) -> None:
    """Declares the settings of the fixture."""
    for name, (default, words) in _NUMBERS.items():
        if pytest.version_tuple >= (8, 4):  # an older pytest has no type for numbers
            parser.addini(f"testbed_{name}", words, type="int", default=default)
        else:
            parser.addini(f"testbed_{name}", words, default=str(default))
    for name, words in _LISTS.items():
        parser.addini(f"testbed_{name}", words, type="args")
    for name, words in _PAIRS.items():
        parser.addini(f"testbed_{name}", words, type="linelist")
    for name, words in _TEXTS.items():
        parser.addini(f"testbed_{name}", words, default="")
    for name, words in _SWITCHES.items():
        parser.addini(f"testbed_{name}", words, type="bool", default=False)


@pytest.fixture(scope="session")
def testbed(pytestconfig: pytest.Config) -> Iterator[Cluster]:
    """Kafka-compatible brokers and a schema registry. Faults end after each test; by default the data stays.

    With xdist, each worker has a cluster of its own.
    """
    names = [*_NUMBERS, *_LISTS, *_PAIRS, *_TEXTS, *_SWITCHES]
    options: dict[str, Any] = {name: _setting(pytestconfig, name) for name in names}
    options |= {name: dict(_split(name, line) for line in options[name]) for name in _PAIRS}
    options |= {name: options[name] or None for name in _TEXTS}
    with Cluster(**options) as cluster:
        pytestconfig.stash[_running] = cluster
        yield cluster
        del pytestconfig.stash[_running]


@pytest.fixture(autouse=True)
def _begin_testbed_test(request: pytest.FixtureRequest) -> None:
    """Runs after the fixtures of wider scopes, and before the test's own ones, whose records so stay.

    A test may ask for a cluster later, with getfixturevalue. So those of the test before begin anew too.
    """
    earlier = request.config.stash.get(_used, [])
    request.config.stash[_used] = []
    for cluster in dict.fromkeys([*_clusters_of(request.node), *earlier]):
        if not cluster.is_closed:
            cluster.begin_test()
    request.node.stash[_request] = request


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, Any, None]:
    """Adds the brokers' view to the report of a failed test."""
    report: pytest.TestReport = (yield).get_result()
    if report.when != "teardown" and _request in item.stash:
        item.config.stash[_used] = _clusters_of(item)
    if report.failed and report.when != "teardown":
        for cluster in _clusters_of(item):
            _add_section(report, cluster)


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_teardown(item: pytest.Item) -> None:
    """Heals the cluster before other fixtures close their clients, which would wait for dead brokers."""
    cluster = item.config.stash.get(_running, None)
    was_set_up = bool(getattr(item, "funcargs", None))  # a skipped test takes no finalizer
    if was_set_up and cluster is not None and cluster.is_disturbed:
        item.addfinalizer(cluster.heal)


def _setting(config: pytest.Config, name: str) -> object:
    try:
        return config.getini(f"testbed_{name}")
    except (TypeError, ValueError) as error:
        raise pytest.UsageError(f"testbed_{name}: {error}") from error


def _clusters_of(item: pytest.Item) -> list[Cluster]:
    """Returns the running clusters among the test's fixtures, which include those of its fixtures."""
    values = [*(getattr(item, "funcargs", None) or {}).values()]
    if request := item.stash.get(_request, None):
        for name in sorted(set(request.fixturenames) - set(getattr(item, "fixturenames", []))):
            with suppress(Exception):  # the test has seen that fixture fail already
                values.append(request.getfixturevalue(name))
    return list({value: None for value in values if isinstance(value, Cluster) and not value.is_closed})


def _add_section(report: pytest.TestReport, cluster: Cluster) -> None:
    try:
        text = cluster.report()
    except ClusterError as error:
        text = str(error)
    if hasattr(report.longrepr, "addsection"):
        report.longrepr.addsection("Testbed", text)  # type: ignore[union-attr]
    else:
        report.sections.append(("Testbed", text))


def _split(option: str, line: str) -> tuple[str, str]:
    name, equals, value = line.partition("=")
    if not equals:
        raise pytest.UsageError(f"testbed_{option}: write '{line}' as name=value")
    return name.strip(), value.strip()
