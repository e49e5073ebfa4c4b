// worker.mjs BUG: keeps the total of each customer, and prints a label for each order. BUG may be `none`.
import { createRequire } from 'node:module';

const { Kafka, logLevel, Partitioners } = createRequire(new URL('../node/', import.meta.url))('kafkajs');
const bug = process.argv[2];
const kafka = new Kafka({ brokers: process.env.KAFKA_BROKERS.split(','), logLevel: logLevel.WARN });
const consumer = kafka.consumer({ groupId: 'labels', maxWaitTimeInMs: 500 });
const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
const totals = new Map();

async function handle({ message }) {
    const order = JSON.parse(message.value);
    totals.set(order.customer, (totals.get(order.customer) ?? 0) + order.cents);
    const total = bug === 'total-in-memory' ? totals.get(order.customer) : undefined;
    const value = JSON.stringify({ order: order.order, total, printed: new Date() });
    const sending = producer.send({ topic: 'labels', messages: [{ key: order.customer, value }] });
    if (bug !== 'missing-await') {
        await sending;
    }
}

consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || process.exit(1));
await producer.connect();
await consumer.subscribe({ topic: 'orders' });
await consumer.run({ eachMessage: handle });
