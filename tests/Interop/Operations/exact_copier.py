"""exact_copier.py BOOTSTRAP: copies the topic `in` to `out` in transactions, with the offsets of its group."""

import sys

from confluent_kafka import Consumer, Producer

servers = {"bootstrap.servers": sys.argv[1]}
producer = Producer({**servers, "transactional.id": "copier"})
producer.init_transactions(120)
consumer = Consumer(
    {
        **servers,
        "group.id": "copier",
        "group.instance.id": "only",
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
    }
)
consumer.subscribe(["in"])
while True:
    records = [it for it in consumer.consume(20, 0.01) if it.error() is None]
    if records:
        producer.begin_transaction()
        for record in records:
            producer.produce("out", record.value(), key=record.value())
        positions = consumer.position(consumer.assignment())
        producer.send_offsets_to_transaction(positions, consumer.consumer_group_metadata())
        producer.commit_transaction()
