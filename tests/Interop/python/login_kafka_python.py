"""login_kafka_python.py TOPIC: for each login of the JSON list on the input, writes a record and reads it
back. Prints the login's name, the milliseconds, and "ok" or the error.
"""
import json
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from types import SimpleNamespace

from kafka import KafkaConsumer, KafkaProducer, TopicPartition

topic = sys.argv[1]


def attempt(login):
    settings = {
        "bootstrap_servers": login["bootstrap"],
        "api_version": (2, 5, 0),
        "security_protocol": login["protocol"],
        "ssl_cafile": login["truststore"],
        "ssl_certfile": login["keystore"],
        "ssl_keyfile": login["keystore"],
        "sasl_mechanism": login["mechanism"],
        "sasl_plain_username": login["user"],
        "sasl_plain_password": login["password"],
        "sasl_oauth_token_provider": SimpleNamespace(token=lambda: login["token"]),
    }
    value = login["name"].encode()
    producer = KafkaProducer(acks="all", max_block_ms=30_000, **settings)
    sent = producer.send(topic, value).get(30)
    producer.close()
    consumer = KafkaConsumer(consumer_timeout_ms=30_000, **settings)
    partition = TopicPartition(topic, sent.partition)
    consumer.assign([partition])
    consumer.seek(partition, sent.offset)
    return "ok" if next(consumer).value == value else "another record was read"


def timed(login):
    since = time.monotonic()
    try:
        outcome = attempt(login)
    except Exception as error:
        outcome = repr(error)
    return f"{login['name']}\t{int((time.monotonic() - since) * 1000)}\t{outcome}"


with ThreadPoolExecutor(10) as pool:
    print("\n".join(pool.map(timed, json.load(sys.stdin))))
