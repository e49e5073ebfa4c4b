"""login_confluent.py TOPIC: for each login of the JSON list on the input, writes a record and reads it back.
Prints the login's name, the milliseconds, and "ok" or the first error.
"""
import json
import sys
import time
from concurrent.futures import ThreadPoolExecutor

from confluent_kafka import Consumer, Producer, TopicPartition

topic = sys.argv[1]


def attempt(login):
    settings = {**login["librdkafka"], "log_level": 0}
    if login["mechanism"] == "OAUTHBEARER":
        settings["oauth_cb"] = lambda _: (login["token"], time.time() + 3600)
    events = []
    producer = Producer({**settings, "error_cb": lambda error: events.append((error, None))})
    producer.produce(topic, login["name"], on_delivery=lambda *event: events.append(event))
    while not events:
        producer.poll(0.05)
    error, sent = events[0]
    if error is not None:
        return error.str()
    reading = {"group.id": "unused", "enable.auto.commit": False, "fetch.wait.max.ms": 10}
    consumer = Consumer({**settings, **reading})
    consumer.assign([TopicPartition(topic, sent.partition(), sent.offset())])
    read = consumer.poll(30)
    consumer.close()
    return "ok" if read is not None and read.value() == sent.value() else "the record was not read"


def timed(login):
    since = time.monotonic()
    outcome = attempt(login)
    return f"{login['name']}\t{int((time.monotonic() - since) * 1000)}\t{outcome}"


with ThreadPoolExecutor(16) as pool:
    print("\n".join(pool.map(timed, json.load(sys.stdin))))
