// Runs a pod as a process. Loopback addresses replace its host names, and folders its volumes.
import assert from 'node:assert';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

export async function until(what, isDone) {
  for (const end = Date.now() + 120_000; !await isDone(); await sleep(500)) {
    assert(Date.now() < end, `no end of the wait for ${what}`);
  }
}

export class Pod {
  // `cluster` has the namespace, the secrets, and the address of each host name.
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

  async start() {
    const image = { PATH: process.env.PATH, HOME: resolve('.'), TESTBED_IMAGE_CONFIG: resolve('no-file') };
    const env = { ...image, ...this.#variables() };
    this.process = spawn('./testbed', this.container.args ?? ['start'], { env, stdio: ['ignore', 2, 2] });
    await until(this.name, () => {
      assert.equal(this.process.exitCode, null, `${this.name} has ended`);
      return this.#passes(this.container.readinessProbe);
    });
    assert(await this.#passes(this.container.livenessProbe));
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
    const mounts = this.container.volumeMounts.map(it => [it.mountPath, this.#mount(it.name)]);
    const local = value => mounts.reduce((text, [path, folder]) => text.replaceAll(path, folder), value)
      .replace(/(?<=:\/\/|@)[\w.-]*(?=:\d)/g, host => this.#addressOf(host));
    return Object.fromEntries(Object.entries(all).map(([name, value]) => [name, local(value)]));
  }

  #addressOf(host) {
    return host === '' || host === '0.0.0.0' ? this.address
      : host.startsWith('127.') ? host
      : this.cluster.hosts[host] ?? assert.fail(`no service gives the name ${host}`);
  }

  #mount(name) {
    const folder = resolve(`${name}-${this.name}`);
    mkdirSync(folder, { recursive: true });
    if (!this.set.spec.volumeClaimTemplates.some(it => it.metadata.name === name)) {
      const files = this.cluster.secrets[this.spec.volumes.find(it => it.name === name).secret.secretName];
      Object.entries(files).forEach(([file, text]) => writeFileSync(`${folder}/${file}`, text));
    }
    return folder;
  }
}
