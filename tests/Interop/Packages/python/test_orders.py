"""The manual's example for pytest, with a real client."""

from collections.abc import Iterator
from threading import Thread

import pytest
from confluent_kafka import Consumer, Producer
from confluent_kafka.schema_registry import Schema, SchemaRegistryClient

from testbed_kafka import Cluster


def test_an_order_survives_errors_and_a_dead_leader(testbed: Cluster) -> None:
    producer = Producer({**testbed.client_config, "enable.idempotence": True})

    with testbed.fault("Produce", answer="NOT_ENOUGH_REPLICAS", times=2) as refusals:
        producer.produce("orders", b"a book")
        producer.flush(60)
    testbed.kill(testbed.leader_of("orders"))
    producer.produce("orders", b"a pen")

    assert [record.value for record in testbed.wait_for_records("orders", 2)] == ["a book", "a pen"]
    assert refusals.count == 2


@pytest.fixture
def billing_service(testbed: Cluster) -> Iterator[None]:
    service = Thread(target=bill_one_order, args=[testbed.client_config])
    service.start()
    yield
    service.join()


def test_an_order_gets_its_invoice(testbed: Cluster, billing_service: None) -> None:
    testbed.wait_for_assignment("billing")

    testbed.produce("orders", {"order": 1})
    testbed.wait_for_catch_up("billing")

    assert [record.value for record in testbed.read("invoices")] == ['{"order": 1}']


def bill_one_order(config: dict[str, str]) -> None:
    consumer = Consumer({**config, "group.id": "billing", "enable.auto.commit": False})
    producer = Producer(config)
    consumer.subscribe(["orders"])
    producer.produce("invoices", consumer.poll(60).value())
    producer.flush(60)
    consumer.commit(asynchronous=False)
    consumer.close()


def test_a_schema_survives_a_dead_leader(testbed: Cluster) -> None:
    registry = SchemaRegistryClient({"url": testbed.schema_registry_url})
    number = registry.register_schema("orders-value", Schema('"string"', "AVRO"))

    testbed.kill(testbed.leader_of("_schemas"))

    assert registry.register_schema("counts-value", Schema('"int"', "AVRO")) == number + 1
    assert registry.get_latest_version("orders-value").schema_id == number
