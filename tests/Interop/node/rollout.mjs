// rollout.mjs FOLDER ADDRESS: runs FOLDER/objects.yaml with FOLDER/testbed in the loopback network of
// ADDRESS, and restarts each pod under `testbed verify`. It prints a line for each check.
import assert from 'node:assert';
import { execFile } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { parseAllDocuments } from 'yaml';
import { Pod, until } from './pod.mjs';

process.chdir(process.argv[2]);
const run = promisify(execFile);
const objects = parseAllDocuments(readFileSync('objects.yaml', 'utf8')).map(it => it.toJS());
const all = kind => objects.filter(it => it.kind === kind);
const addresses = Array.from({ length: 20 }, (_, index) => process.argv[3].replace(/\d+$/, index + 1));
const cluster = {
  namespace: 'shop',
  hosts: {},
  configMaps: Object.fromEntries(all('ConfigMap').map(it => [it.metadata.name, it.data])),
  secrets: await createSecrets(),
  secret: it => it && (cluster.secrets[it.name][it.key] ?? assert.fail(it.key)),
};
cluster.configMaps.bundle = { 'root.pem': cluster.secrets.certificates['ca.crt'] };
const pods = all('StatefulSet').flatMap(set => Array.from({ length: set.spec.replicas }, (_, index) =>
  new Pod(cluster, set, (set.spec.ordinals?.start ?? 0) + index, addresses.splice(0, 2))));
const setting = name => pods[0].container.env.find(it => it.name === `KAFKA_${name}`)?.value;
const outside = all('Service').filter(it => it.spec.type).map(expose);
const inside = all('Service').find(it => !it.spec.type && !it.spec.clusterIP);
const insidePods = pods.filter(it => it.matches(inside.spec.selector));
let verify;
process.on('exit', () => [verify?.child, ...pods.map(it => it.process)].forEach(it => it?.kill('SIGKILL')));

pods.forEach(publishName);
cluster.hosts[`${inside.metadata.name}.${cluster.namespace}.svc`] = insidePods[0].address;
writeClientSettings();
await Promise.all(pods.map(it => it.start()));
await testbed('health --wait 60');
if (setting('LISTENER_SECURITY_PROTOCOL_MAP')) await pods.at(-1).exec('health', '--wait', '60');
if (setting('CLUSTER_ID')) assert((await testbed('cluster-id')).stdout.includes(setting('CLUSTER_ID')));
const racks = (await testbed('brokers --json')).stdout.matchAll(/"rack":"(\w+)"/g);
console.log(`racks: ${[...racks].map(it => it[1]).join() || 'none'}`);
for (const monitor of all('PodMonitor')) await scrape(monitor.spec);
if (setting('REMOTE_LOG_STORAGE_URL')) await upload();
for (const job of all('CronJob')) await backUp(job);
await restartAll();
await replaceVolume();
process.exit(0);

function testbed(command) {
  const bootstrap = outside.length > 0 ? outside
    : insidePods.map(it => `${it.address}:${inside.spec.ports[0].port}`);
  return run('./testbed', `${command} --bootstrap-server ${bootstrap} --command-config client`.split(' '));
}

async function createSecrets() {
  const names = ['DNS:testbed.shop.svc', 'DNS:kafka.shop.svc', ...addresses.map(it => `IP:${it}`)];
  await run('openssl', ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-subj', '/CN=node',
    '-addext', `subjectAltName=${names}`, '-keyout', 'key', '-out', 'crt']);
  const [key, crt] = ['key', 'crt'].map(it => readFileSync(it, 'utf8'));
  writeFileSync('keystore', key + crt);
  return {
    certificates: { 'tls.key': key, 'tls.crt': crt, 'ca.crt': crt, 'tls-combined.pem': key + crt },
    issued: { 'tls.key': key, 'tls.crt': crt },
    passwords: { node: 'a $(b) ${c:d};', admin: 'secret', prometheus: 'other' },
    store: process.env,
    ...Object.fromEntries(all('Secret').map(it => [it.metadata.name, it.stringData])),
  };
}

function publishName(pod) {
  const { metadata, spec } = all('Service').find(it => it.metadata.name === pod.set.spec.serviceName);
  assert(spec.clusterIP === 'None' && spec.publishNotReadyAddresses && pod.matches(spec.selector));
  cluster.hosts[`${pod.name}.${metadata.name}.${cluster.namespace}.svc`] = pod.address;
}

// Forwards the port of a load balancer or a machine to its pod, and returns the public address.
function expose({ metadata, spec: { selector, ports: [{ port, targetPort, nodePort = port }] } }) {
  const pod = pods.find(it => it.matches(selector));
  Object.values(metadata.annotations ?? {}).forEach(host => cluster.hosts[host] = pod.machine);
  createServer(client => pipeline(client, connect(targetPort, pod.address), client, () => {}))
    .listen(nodePort, pod.machine);
  return `${pod.machine}:${nodePort}`;
}

function writeClientSettings() {
  writeFileSync('client', `
    security.protocol=${setting('LISTENER_SECURITY_PROTOCOL_MAP')?.split(':').pop() ?? 'PLAINTEXT'}
    ssl.truststore.location=crt
    ssl.keystore.location=keystore
    default.api.timeout.ms=60000
    sasl.mechanism=PLAIN
    sasl.jaas.config=PlainLoginModule required username=admin password=secret;`);
}

async function scrape({ selector: { matchExpressions: [{ key, values }] }, podMetricsEndpoints: [target] }) {
  const { tlsConfig: tls, basicAuth: login } = target;
  const ca = cluster.secret(tls.ca.secret) ?? cluster.configMaps[tls.ca.configMap.name][tls.ca.configMap.key];
  const stranger = { servername: tls.serverName, ca };
  const prometheus = {
    ...stranger,
    cert: cluster.secret(tls.cert?.secret),
    key: cluster.secret(tls.keySecret),
    auth: login && [login.username, login.password].map(cluster.secret).join(':'),
  };
  const selected = pods.filter(it => values.includes(it.labels[key]));
  for (const pod of selected) {
    assert.equal(await pod.get(target, prometheus), 200, pod.name);
  }
  const guarded = { ...target, path: '/api/node' };    // on loopback, /metrics asks for no password
  assert.equal(await pods[0].get(guarded, prometheus), 200);
  assert.equal(await pods[0].get(guarded, stranger), login ? 401 : 403);
  console.log(`scraped: ${selected.length}`);
}

async function upload() {
  await testbed('topics --create --topic old --config remote.storage.enable=true --config segment.ms=100');
  await until('an upload', async () => {
    const producing = testbed('produce --topic old');
    producing.child.stdin.end('record\n');
    await producing;
    return /old:0:\d/.test((await testbed('offsets --topic old --time latest-tiered')).stdout);
  });
  console.log('uploaded');
}

async function backUp({ metadata, spec: { jobTemplate } }) {
  const pod = new Pod(cluster, { metadata, spec: jobTemplate.spec }, 0, addresses.splice(0, 2));
  assert(!pod.matches(inside.spec.selector));
  const [, id] = /^made backup (\S+):/.exec((await pod.complete()).stdout);
  await until('its age', async () => (await testbed('health --wait 60')).stdout.includes(`last whole backup: ${id}`));
  console.log('backed up');
}

// As in Kubernetes, the sets restart at the same time, and each from its last pod on.
async function restartAll() {
  let said = '';
  verify = testbed('verify');
  [verify.child.stdout, verify.child.stderr].forEach(it => it.on('data', text => said += text));
  await until('verify', () => said.includes('working'));
  await Promise.all(all('StatefulSet').map(async set => {
    for (const pod of pods.filter(it => it.set === set).reverse()) {
      await pod.stop();
      await pod.start();
      await sleep(set.spec.minReadySeconds * 100);    // a tenth, which is harder for the clients
    }
  }));
  verify.child.kill();
  console.error((await verify).stdout);
  console.log(`restarted: ${pods.length}`);
}

// A dynamic quorum knows a voter by its directory.
async function replaceVolume() {
  const id = parseInt(setting('CONTROLLER_QUORUM_VOTERS'));
  const pod = pods.find(it => it.name.endsWith(`-${id}`));
  const row = new RegExp(`^${id}\\s+(\\S+).*(Leader|Follower)`, 'm');
  const directory = async () => row.exec((await testbed('quorum describe --replication')).stdout)?.[1];
  await testbed('features upgrade --feature kraft.version=1');
  await testbed('health --wait 60');
  const lost = await directory() ?? assert.fail(`${pod.name} is no voter`);

  await pod.stop();
  rmSync(pod.name, { recursive: true });
  await pod.start();

  await until('a vote', async () => (await directory() ?? lost) !== lost);
  await testbed('health --wait 60');
}
