// login.mjs TOPIC: for each login of the JSON list on the input, writes a record and reads it back.
// Prints the login's name, the milliseconds, and "ok" or the error.
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import kafkajs from 'kafkajs';

const { Kafka, Partitioners, logLevel } = kafkajs;
const [topic] = process.argv.slice(2);

const clientOf = login => {
  const keystore = login.keystore ? readFileSync(login.keystore) : undefined;
  const tls = { ca: readFileSync(login.truststore), key: keystore, cert: keystore };
  return new Kafka({
    brokers: login.bootstrap.split(','),
    logLevel: logLevel.NOTHING,
    connectionTimeout: 20000,
    retry: { initialRetryTime: 50, retries: login.refusal ? 1 : 10 },
    ssl: login.protocol.endsWith('SSL') && tls,
    sasl: login.mechanism && {
      mechanism: login.mechanism.toLowerCase(),
      username: login.user,
      password: login.password,
      oauthBearerProvider: async () => ({ value: login.token }),
    },
  });
};

const attempt = async login => {
  const [kafka, value] = [clientOf(login), randomUUID()];
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  await producer.send({ topic, messages: [{ value }] });
  const consumer = kafka.consumer({ groupId: value });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  return new Promise((resolve, reject) => {
    const eachMessage = async ({ message }) => `${message.value}` === value && resolve('ok');
    consumer.run({ autoCommit: false, eachMessage }).catch(reject);
  });
};

const timed = async login => {
  const since = Date.now();
  const outcome = await attempt(login)
    .catch(error => `${error.name}: ${error.message}`.replaceAll('\n', ' '));
  return `${login.name}\t${Date.now() - since}\t${outcome}\n`;
};

const lines = await Promise.all(JSON.parse(await text(process.stdin)).map(timed));
process.stdout.write(lines.join(''), () => process.exit(0));
