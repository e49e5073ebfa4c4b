"""Writes keyed records and a group's offsets in transactions. It aborts each third, and leaves the last open."""
import random
import sys
import time

from confluent_kafka import Consumer, Producer, TopicPartition

TRANSACTION_COUNT = 60
RECORD_COUNT = 500
KEY_COUNT = 4000

settings = {"bootstrap.servers": sys.argv[1]}
producer = Producer(settings | {"transactional.id": "stock", "transaction.timeout.ms": 900_000})
group = Consumer(settings | {"group.id": "readers"}).consumer_group_metadata()
chance = random.Random(1)


def write(number: int, outcome: str) -> None:
    producer.begin_transaction()
    for _ in range(RECORD_COUNT):
        value = None if chance.random() < 0.1 else f"{outcome} {number}"
        producer.produce("stock", value, f"key{chance.randrange(KEY_COUNT)}", headers={"number": f"{number}"})
    producer.send_offsets_to_transaction([TopicPartition("stock", index, number) for index in range(3)], group)
    producer.flush()


producer.init_transactions()
for number in range(TRANSACTION_COUNT):
    if number % 3 == 2:
        write(number, "aborted")
        producer.abort_transaction()
    else:
        write(number, "committed")
        producer.commit_transaction()
    time.sleep(0.03)
write(TRANSACTION_COUNT, "open")
print("the last transaction is open", flush=True)
time.sleep(900)
