"""worker_kafka_python.py BUG: prints a label for each order, and books refunds. BUG may be `none`."""

import json
import os
import sys

from kafka import KafkaConsumer, KafkaProducer

bootstrap, bug = os.environ["KAFKA_BOOTSTRAP_SERVERS"], sys.argv[1]
consumer = KafkaConsumer(
    "orders", bootstrap_servers=bootstrap, group_id="labels", enable_auto_commit=False, max_poll_records=1
)
labels = KafkaProducer(bootstrap_servers=bootstrap, acks="all")
refunds = KafkaProducer(bootstrap_servers=bootstrap, acks="all")
for message in consumer:
    order = json.loads(message.value)
    if order["type"] == "refund":
        sent = refunds.send("refunds", f"refund {order['order']} of {order['cents']}".encode())
        if bug != "refund-not-awaited":
            sent.get()
    else:
        sent = labels.send("labels", f"label {order['order']} for {order['customer']}".encode())
        labels.flush()
        if bug != "error-ignored":
            sent.get()
    consumer.commit()
