// The manual's example for Node.js, with real clients.
import { SchemaRegistryClient } from '@confluentinc/schemaregistry';
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { Kafka } from 'kafkajs';
import { Cluster } from 'testbed-kafka';

const cluster = await Cluster.start({ brokers: 3, topics: ['orders'], cleanEachTest: true });
after(() => cluster.close());

test('an order survives errors and a dead leader', (context) =>
  cluster.runTest(async () => {
    const producer = new Kafka({ ...cluster.kafkaJsConfig, retry: { retries: 10 } }).producer();
    await producer.connect();
    context.after(() => producer.disconnect());

    const refusals = await cluster.fault({ api: 'Produce', answer: 'NOT_ENOUGH_REPLICAS', times: 2 });
    await producer.send({ topic: 'orders', messages: [{ value: 'a book' }] });
    await cluster.kill(await cluster.leaderOf('orders'));
    await producer.send({ topic: 'orders', messages: [{ value: 'a pen' }] });

    const stored = await cluster.read('orders');
    assert.deepEqual(stored.map((record) => record.value), ['a book', 'a pen']);
    assert.equal(await refusals.count(), 2);
  }));

test('a failed test gets the report', async () => {
  const failing = cluster.runTest(async () => {
    await cluster.pause(2);
    assert.equal(1, 2);
  });

  await assert.rejects(failing, (error) => /2 was paused/.test(error.message) && error.cause.actual === 1);
});

test('a test that has timed out neither keeps its faults nor heals those of the next', async () => {
  let begin, end;
  const begun = new Promise((resolve) => (begin = resolve));
  const late = cluster.runTest(async () => {
    await cluster.fault({ api: 'Fetch', loseRequest: true });
    await new Promise((resolve) => begin((end = resolve)));
  });
  await begun;

  await cluster.runTest(async () => {
    await cluster.fault({ api: 'Produce', loseRequest: true });
    end();
    await late;
    assert.match(await cluster.report(), /Faults:\s+the rule on Produce has hit no request\s+Groups/);
  });
});

test('KafkaJS logs in, and subscribes before its topic exists', async (context) => {
  const own = await Cluster.start({ sasl: 'SCRAM-SHA-512', tls: true, syncTopicCreation: true });
  const consumer = new Kafka(own.kafkaJsConfig).consumer({ groupId: 'billing', maxWaitTimeInMs: 50 });
  context.after(() => consumer.disconnect().then(() => own.close()));
  const values = [];
  await consumer.subscribe({ topic: 'new' });
  await consumer.run({ eachMessage: async ({ message }) => values.push(`${message.value}`) });

  await own.waitForAssignment('billing');
  await own.produce('new', { value: { order: 1 } }, Buffer.from('b'));
  await own.waitForCatchUp('billing');

  assert.deepEqual(values, ['{"order":1}', 'b']);
});

test('a record with a misspelled member is refused', async () => {
  await assert.rejects(cluster.produce('orders', { order: 1 }), /no member 'order'/);
  await assert.rejects(cluster.waitForCatchUp('billing', { timeout: 5 }), /no member 'timeout'/);
});

test('a schema survives a leader that another process kills', async () => {
  const registry = new SchemaRegistryClient({ baseURLs: [cluster.schemaRegistryUrl] });
  const id = await registry.register('orders-value', { schema: '"string"' });

  const connected = await Cluster.connect(cluster.controlUrl);
  await connected.kill(await connected.leaderOf('_schemas'));
  await connected.close();

  assert.equal((await registry.getLatestSchemaMetadata('orders-value')).id, id);
  await cluster.heal();
});

test('mistakes have their reasons', async () => {
  await assert.rejects(Cluster.start({ settings: { colour: 'red' } }), /colour is not a broker setting/);
  await assert.rejects(Cluster.start({ nodes: 3 }), /no option nodes/);
  await assert.rejects(cluster.createTopic('more', 3), /must be an object/);
  await assert.rejects(Cluster.start({ port: cluster.brokers[0].split(':')[1] }), /port/);
  await assert.rejects(Cluster.connect(undefined), /controlUrl of a running cluster/);
  assert.throws(() => new Cluster(), /await Cluster.start/);
  await assert.rejects(cluster.kill(4), /ids 1 to 3/);
});

test('a cluster that nobody closes lets the runner end', async () => {
  assert.equal((await Cluster.start()).brokers.length, 1);
});
