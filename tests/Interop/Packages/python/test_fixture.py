"""The behaviour of the fixture and of its cluster."""

import json
from pathlib import Path
from typing import Any
from urllib.request import urlopen

import pytest
from kafka import KafkaProducer

from testbed_kafka import Cluster, ClusterError


def describe(cluster: Cluster) -> dict[str, Any]:
    with urlopen(cluster.control_url) as response:
        return dict(json.load(response))


@pytest.mark.parametrize("broker", [1, 2, 3])
def test_each_test_begins_with_all_brokers(testbed: Cluster, broker: int) -> None:
    assert [it["state"] for it in describe(testbed)["brokers"]] == ["up"] * 3
    testbed.kill(broker)


@pytest.fixture
def _payment(testbed: Cluster) -> None:
    testbed.produce("payments", "paid")


@pytest.mark.parametrize("attempt", [1, 2, 3])
@pytest.mark.usefixtures("_payment")
def test_each_test_has_only_the_records_of_its_own_fixtures(testbed: Cluster, attempt: int) -> None:
    assert len(testbed.read("payments")) == 1


def test_a_client_logs_in_without_request_headers() -> None:
    with Cluster(sasl="SCRAM-SHA-256", tls=True, topics="t") as cluster:
        config = cluster.client_config
        producer = KafkaProducer(
            bootstrap_servers=cluster.bootstrap_servers,
            security_protocol="SASL_SSL",
            ssl_cafile=config["ssl.ca.location"],
            sasl_mechanism=config["sasl.mechanism"],
            sasl_plain_username=config["sasl.username"],
            sasl_plain_password=config["sasl.password"],
            api_version=(2, 5, 0),
        )
        assert producer.send("t", b"a").get(60).offset == 0
        producer.close()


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
