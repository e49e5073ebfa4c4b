// Runs a pod as a process. Loopback addresses replace its host names, and folders its volumes.
import assert from 'node:assert';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';

export async function until(what, isDone) {
  for (const end = Date.now() + 120_000; !await isDone(); await sleep(500)) {
    assert(Date.now() < end, `no end of the wait for ${what}`);
  }
}

export class Pod {
  // `cluster` has the namespace, the secrets, the config maps, and the address of each host name.
  constructor(cluster, set, ordinal, [address, machine]) {
    Object.assign(this, { cluster, set, address, machine, name: `${set.metadata.name}-${ordinal}` });
    this.spec = set.spec.template.spec;
    this.container = this.spec.containers[0];
    this.labels = {
      ...set.spec.template.metadata.labels,
      'apps.kubernetes.io/pod-index': `${ordinal}`,
      'statefulset.kubernetes.io/pod-name': this.name,
      'topology.kubernetes.io/zone': 'abc'[ordinal % 3],
    };
  }

  matches(selector) {
    return Object.entries(selector).every(([name, value]) => this.labels[name] === value);
  }

  // Runs the pod of a job to its end.
  complete() {
    this.#prepare();
    return this.exec(...this.container.args.map(it => this.#local(it)));
  }

  async start() {
    this.#prepare();
    this.process = spawn('./testbed', this.container.args ?? ['start'], { env: this.env, stdio: ['ignore', 2, 2] });
    await until(this.name, () => {
      assert.equal(this.process.exitCode, null, `${this.name} has ended`);
      return this.#passes(this.container.readinessProbe);
    });
    assert(await this.#passes(this.container.livenessProbe));
  }

  // Runs the program as `kubectl exec` does.
  exec(...words) {
    return promisify(execFile)('./testbed', words, { env: this.env });
  }

  async stop() {
    this.process.kill();
    const signal = AbortSignal.timeout(this.spec.terminationGracePeriodSeconds * 1000);
    assert.equal((await once(this.process, 'exit', { signal }))[0], 0);
  }

  // Returns the status, or the reason why there is none.
  get({ scheme, port, path }, options) {
    const number = this.container.ports.find(it => it.name === port).containerPort;
    return new Promise(done => ({ http, https })[scheme.toLowerCase()]
      .get({ host: this.address, port: number, path, ...options }, it => done(it.resume().statusCode))
      .on('error', error => done(error.message)));
  }

  #prepare() {
    const image = { PATH: process.env.PATH, HOME: resolve('.'), TESTBED_IMAGE_CONFIG: resolve('no-file') };
    this.container.volumeMounts.forEach(it => this.#mount(it));
    this.env = { ...image, ...this.#variables() };
  }

  async #passes(probe) {
    return await this.get(probe.httpGet, { rejectUnauthorized: false }) === 200;    // as the kubelet does
  }

  #variables() {
    const fields = { 'metadata.namespace': this.cluster.namespace, 'status.hostIP': this.machine };
    Object.entries(this.labels).forEach(([name, value]) => fields[`metadata.labels['${name}']`] = value);
    const all = {};
    for (const { name, value, valueFrom } of this.container.env) {
      all[name] = value?.replace(/\$\((\w+)\)/g, (_, other) => all[other] ?? assert.fail(other))
        ?? fields[valueFrom.fieldRef?.fieldPath] ?? this.cluster.secret(valueFrom.secretKeyRef);
    }
    return Object.fromEntries(Object.entries(all).map(([name, value]) => [name, this.#local(value)]));
  }

  #local(text) {
    // Each path must be in a volume, or above one.
    const mounts = this.container.volumeMounts.map(it => `${it.mountPath}/`);
    const isMounted = path => mounts.some(it => `${path}/`.startsWith(it) || it.startsWith(`${path}/`));
    return text
      .replace(/\/(etc|var)\/[\w./-]+/g, path => isMounted(path) ? this.#root + path : assert.fail(path))
      .replace('${env:NAMESPACE}', this.cluster.namespace)
      .replace(/(?<=:\/\/|@|servers=)[\w.-]*(?=:\d)/g, host => this.#addressOf(host));
  }

  #addressOf(host) {
    return host === '' ? this.address
      : host.startsWith('127.') ? host
      : this.cluster.hosts[host] ?? assert.fail(`no service gives the name ${host}`);
  }

  #mount({ name, mountPath }) {
    const folder = this.#root + mountPath;
    mkdirSync(folder, { recursive: true });
    const isClaimed = this.set.spec.volumeClaimTemplates?.some(it => it.metadata.name === name);
    const { secret, configMap } = isClaimed ? {} : this.spec.volumes.find(it => it.name === name);
    if (secret || configMap) {
      const { secrets, configMaps } = this.cluster;
      const files = secret ? secrets[secret.secretName] : configMaps[configMap.name];
      for (const [file, text] of Object.entries(files)) {
        writeFileSync(`${folder}/${file}`, name === 'profile' ? this.#local(text) : text);
      }
    }
  }

  get #root() {
    return resolve(this.name);
  }
}
