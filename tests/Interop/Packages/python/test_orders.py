"""The manual's example for pytest, with a real client."""

from confluent_kafka import Consumer, Producer
from confluent_kafka.schema_registry import Schema, SchemaRegistryClient

from testbed_kafka import Cluster


def test_an_order_survives_errors_and_a_dead_leader(testbed: Cluster) -> None:
    testbed.create_topic("orders")
    config = {"bootstrap.servers": testbed.bootstrap_servers}
    producer = Producer({**config, "enable.idempotence": True})

    with testbed.fault("Produce", answer="NOT_ENOUGH_REPLICAS", times=2) as refusals:
        producer.produce("orders", b"a book")
        assert producer.flush(60) == 0
    testbed.kill(testbed.leader_of("orders"))
    producer.produce("orders", b"a pen")
    assert producer.flush(60) == 0

    consumer = Consumer({**config, "group.id": "shop", "auto.offset.reset": "earliest"})
    consumer.subscribe(["orders"])
    assert [record.value() for record in consumer.consume(2, timeout=60)] == [b"a book", b"a pen"]
    assert refusals.count == 2
    consumer.close()


def test_a_schema_survives_a_dead_leader(testbed: Cluster) -> None:
    registry = SchemaRegistryClient({"url": testbed.schema_registry_url})
    number = registry.register_schema("orders-value", Schema('"string"', "AVRO"))

    testbed.kill(testbed.leader_of("_schemas"))

    assert registry.register_schema("counts-value", Schema('"int"', "AVRO")) == number + 1
    assert registry.get_latest_version("orders-value").schema_id == number
