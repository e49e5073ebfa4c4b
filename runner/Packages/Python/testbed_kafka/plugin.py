"""The pytest plugin with the fixture `testbed`."""

from collections.abc import Iterator

import pytest

from . import Cluster

_running = pytest.StashKey[Cluster]()


def pytest_addoption(parser: pytest.Parser) -> None:
    """Declares the settings of the fixture."""
    brokers = "number of Testbed's brokers; three survive a killed one"
    if pytest.version_tuple >= (8, 4):  # an older pytest has no type for numbers
        parser.addini("testbed_brokers", brokers, type="int", default=1)
    else:
        parser.addini("testbed_brokers", brokers, default="1")
    parser.addini("testbed_topics", "topics that exist from the start, as NAME[:PARTITIONS]", type="args")
    parser.addini("testbed_settings", "settings of the brokers, one name=value a line", type="linelist")


@pytest.fixture(scope="session")
def testbed(pytestconfig: pytest.Config) -> Iterator[Cluster]:
    """Kafka-compatible brokers and a schema registry. Faults end after each test; the data stays.

    With xdist, each worker has a cluster of its own.
    """
    settings = dict(map(_split, pytestconfig.getini("testbed_settings")))
    topics = pytestconfig.getini("testbed_topics")
    with Cluster(pytestconfig.getini("testbed_brokers"), topics=topics, settings=settings) as cluster:
        pytestconfig.stash[_running] = cluster
        yield cluster
        del pytestconfig.stash[_running]


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_teardown(item: pytest.Item) -> None:
    """Heals the cluster before other fixtures close their clients, which would wait for dead brokers."""
    cluster = item.config.stash.get(_running, None)
    was_set_up = bool(getattr(item, "funcargs", None))  # a skipped test takes no finalizer
    if was_set_up and cluster is not None and cluster.is_disturbed:
        item.addfinalizer(cluster.heal)


def _split(line: str) -> tuple[str, str]:
    name, equals, value = line.partition("=")
    if not equals:
        raise pytest.UsageError(f"testbed_settings: write '{line}' as name=value")
    return name.strip(), value.strip()
