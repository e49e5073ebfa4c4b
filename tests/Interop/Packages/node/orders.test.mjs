// The manual's example for Node.js, with real clients.
import { SchemaRegistryClient } from '@confluentinc/schemaregistry';
import assert from 'node:assert/strict';
import { after, afterEach, test } from 'node:test';
import { Kafka } from 'kafkajs';
import { Cluster } from 'testbed-kafka';

const cluster = await Cluster.start({ brokers: 3, topics: ['orders'] });
afterEach(() => cluster.heal());
after(() => cluster.close());

test('an order survives errors and a dead leader', async (context) => {
  const producer = new Kafka({ brokers: cluster.brokers, retry: { retries: 10 } }).producer();
  await producer.connect();
  context.after(() => producer.disconnect());

  const refusals = await cluster.fault({ api: 'Produce', answer: 'NOT_ENOUGH_REPLICAS', times: 2 });
  await producer.send({ topic: 'orders', messages: [{ value: 'a book' }] });
  await cluster.kill(await cluster.leaderOf('orders'));
  const [stored] = await producer.send({ topic: 'orders', messages: [{ value: 'a pen' }] });

  assert.equal(stored.baseOffset, '1');
  assert.equal(await refusals.count(), 2);
});

test('a schema survives a leader that another process kills', async () => {
  const registry = new SchemaRegistryClient({ baseURLs: [cluster.schemaRegistryUrl] });
  const id = await registry.register('orders-value', { schema: '"string"' });

  const connected = await Cluster.connect(cluster.controlUrl);
  await connected.kill(await connected.leaderOf('_schemas'));
  await connected.close();

  assert.equal((await registry.getLatestSchemaMetadata('orders-value')).id, id);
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
