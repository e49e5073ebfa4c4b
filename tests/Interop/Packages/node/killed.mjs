import { writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { Cluster } from 'testbed-kafka';

test('the runner is killed', async () => {
  const { controlUrl } = await Cluster.start();
  const cluster = await (await fetch(controlUrl)).json();
  writeFileSync('cluster.txt', `${cluster.processId} ${cluster.dataDirectory}`);
  process.kill(process.pid, 'SIGKILL');
});
