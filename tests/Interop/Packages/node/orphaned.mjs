// A runner whose worker has the cluster, and goes on after the runner's death, as those of Vitest do.
import { fork } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { Cluster } from 'testbed-kafka';

if (process.send === undefined) {
  fork(process.argv[1], { env: { ...process.env, VITEST: 'true' } });
} else {
  const { controlUrl } = await Cluster.start();
  const cluster = await (await fetch(controlUrl)).json();
  writeFileSync('cluster.txt', `${cluster.processId} ${cluster.dataDirectory}`);
  process.kill(process.ppid, 'SIGKILL');
  while (existsSync('cluster.txt')) {
    await setTimeout(100);
  }
}
