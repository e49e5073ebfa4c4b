"""worker_confluent.py BOOTSTRAP BUG: prints a label for each order, and books refunds. BUG may be `none`."""

import json
import signal
import sys
import time
import uuid

from confluent_kafka import Consumer, Producer

bootstrap, bug = sys.argv[1:]
failures = []
is_stopping = False


def stop(*_):
    global is_stopping
    is_stopping = True


def send(order):
    topic = "refunds" if order["type"] == "refund" else "labels"
    value = {"id": str(uuid.uuid4()), "order": order["order"], "at": time.time()}
    producer.produce(topic, json.dumps(value), order["customer"], on_delivery=lambda error, _: failures.append(error))


def flush():
    producer.flush()
    if any(failures):
        sys.exit(f"a record was not stored: {[error for error in failures if error]}")


signal.signal(signal.SIGTERM, stop)
commits_itself = bug in ("auto-commit", "leaves-its-batch")
consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": "labels", "enable.auto.commit": commits_itself})
producer = Producer({"bootstrap.servers": bootstrap, "enable.idempotence": True})
consumer.subscribe(["orders"])
while not is_stopping:
    messages = consumer.consume(10, 0.05)
    for message in messages:
        if message.error():
            print(message.error())
        elif not (is_stopping and bug == "leaves-its-batch"):
            send(json.loads(message.value()))
            if bug != "auto-commit":
                flush()
    if messages and not commits_itself:
        consumer.commit(asynchronous=False)
flush()
consumer.close()
