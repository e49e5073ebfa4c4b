// Makes the calls of all.txt with the npm package.
import { createInterface } from 'node:readline';
import { Cluster, ClusterError } from 'testbed-kafka';

let cluster;
const rules = [];

function optionOf(word) {
  const [, name, value] = word.match(/(.*?)=(.*)/);
  if (name === 'settings' || name === 'users') {
    return [name, Object.fromEntries([value.match(/(.*?)=(.*)/).slice(1)])];
  }
  return [name, name === 'topics' || name === 'ports' ? [value] : value === 'true' || value];
}

const hex = (bytes) => (bytes === null ? 'null' : Buffer.from(bytes).toString('hex'));
const show = (record) => `${record.partition}:${record.offset}:${record.key}=${record.value}`;
const list = (records) => `[${records.map(show).join(', ')}]`;
const add = (rule) => rules.push(rule) - 1;

function describe(record) {
  const headers = Object.entries(record.headers).map(
    ([name, text]) => `${name}=${text} ${hex(record.headerBytes[name])}`,
  );
  const bytes = [record.keyBytes, record.valueBytes].map(hex);
  return [show(record), ...bytes, ...headers, record.timestampMs].join(' ');
}

const calls = {
  async start(...words) {
    cluster = await Cluster.start(Object.fromEntries(words.map(optionOf)));
  },
  control: () => cluster.controlUrl,
  addresses: () =>
    `${cluster.bootstrapServers} ${cluster.schemaRegistryUrl} ` +
    `${cluster.containerBootstrapServers} ${cluster.containerSchemaRegistryUrl}`,
  security: () => `${cluster.clientConfig['security.protocol']} ${cluster.clientConfig['sasl.mechanism']}`,
  'connect-and-read': async (topic) => list(await (await Cluster.connect(cluster.controlUrl)).read(topic)),
  'create-topic': (topic, count) => cluster.createTopic(topic, { partitions: +count }),
  leader: (topic, partition) => cluster.leaderOf(topic, +partition),
  async 'move-leader'(topic, partition, broker) {
    await cluster.moveLeader(topic, +partition, +broker);
  },
  produce: (topic, ...values) => cluster.produce(topic, ...values),
  'produce-record': (topic, key, value, partition, name, header, ms) =>
    cluster.produce(
        topic, { key, value, partition: +partition, headers: { [name]: header }, timestampMs: +ms }),
  'produce-bytes': (topic, partition, digits) =>
    cluster.produce(topic, { value: Buffer.from(digits, 'hex'), partition: +partition }),
  'produce-tombstone': (topic, partition) => cluster.produce(topic, { value: null, partition: +partition }),
  'produce-with-schema': (topic, ...values) => cluster.produceWithSchema(topic, ...values),
  register: (subject, schema, type) => cluster.registerSchema(subject, schema, type),
  read: async (topic) => list(await cluster.read(topic)),
  'describe-last': async (topic) => describe((await cluster.read(topic)).at(-1)),
  'wait-records': async (topic, count, ms) =>
    list(await cluster.waitForRecords(topic, +count, { timeoutMs: +ms })),
  'wait-assignment': (group, members, ms) =>
    cluster.waitForAssignment(group, { members: +members, timeoutMs: +ms }),
  'wait-catch-up': (group, ms) => cluster.waitForCatchUp(group, { timeoutMs: +ms }),
  'count-requests': async (api, topic) => add(await cluster.countRequests({ api, topic })),
  fault: async (api, topic, partition, answer, times) =>
    add(await cluster.fault({ api, topic, partition: +partition, answer, times: +times })),
  count: (index) => rules[index].count(),
  kill: (broker) => cluster.kill(+broker),
  report: () => cluster.report(),
  'begin-test': () => cluster.beginTest(),
  clean: () => cluster.clean(),
  heal: () => cluster.heal(),
  reset: () => cluster.reset(),
  close: () => cluster.close(),
};

for await (const line of createInterface(process.stdin)) {
  const [name, ...words] = line.split(' ');
  let result;
  try {
    result = (await calls[name](...words)) ?? 'ok';
  } catch (error) {
    result = error instanceof ClusterError ? `error: ${error.message}` : error.stack;
  }
  console.log(`${result}`.replaceAll('\n', ' '));
}
