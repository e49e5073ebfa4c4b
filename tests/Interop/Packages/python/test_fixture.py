"""The behaviour of the fixture and of its cluster."""

import json
from pathlib import Path
from typing import Any
from urllib.request import urlopen

import pytest

from testbed_kafka import Cluster, ClusterError


def describe(cluster: Cluster) -> dict[str, Any]:
    with urlopen(cluster.control_url) as response:
        return dict(json.load(response))


@pytest.mark.parametrize("broker", [1, 2, 3])
def test_each_test_begins_with_all_brokers(testbed: Cluster, broker: int) -> None:
    assert [it["state"] for it in describe(testbed)["brokers"]] == ["up"] * 3
    testbed.kill(broker)


def test_a_refused_call_has_the_reason(testbed: Cluster) -> None:
    with pytest.raises(ClusterError, match="exists with 2 partitions"):
        testbed.create_topic("payments", if_not_exists=True)


def test_a_failed_start_has_the_reason() -> None:
    with pytest.raises(ClusterError, match="colour is not a broker setting"):
        Cluster(settings={"colour": "red"})


def test_closing_deletes_the_data() -> None:
    with Cluster() as cluster:
        data = Path(describe(cluster)["dataDirectory"])
        assert data.exists()
    assert not data.exists()
