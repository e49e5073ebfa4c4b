"""Commits before it copies a record, and prints all that it knows, with and without names."""

import json
import os
import sys

from kafka import KafkaConsumer, KafkaProducer

bootstrap = os.environ["KAFKA_BOOTSTRAP_SERVERS"]
consumer = KafkaConsumer(
    "orders", bootstrap_servers=bootstrap, group_id="copy", enable_auto_commit=False, max_poll_records=1
)
producer = KafkaProducer(bootstrap_servers=bootstrap, acks="all")
with open(os.environ["VALUES"], encoding="utf-8") as file:
    values = json.load(file)
for message in consumer:
    print(json.dumps(dict(os.environ)), json.dumps(sys.argv), message.value.decode(), *values, sep="\n")
    print(values, [value.encode() for value in values])
    consumer.commit()
    producer.send("out", message.value, headers=[("note", values[0].encode())]).get()
