// console.mjs URL FOLDER OTHER-PID OWN-PID: uses the console of a new cluster by keyboard, and kills two nodes.
// It prints each step that held.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { browser, choose, look, lookAtAll, markup, open, page, press, reach, screenshots, sees, step, troubles, type } from './browser.mjs';

const [url, , otherPid, ownPid] = process.argv.slice(2);
const group = `billing ${markup}`;
const pages = [
  'brokers', 'broker?id=3', 'topics', 'topic?name=orders', 'topic?name=orders&tab=messages',
  'topic?name=orders&tab=produce', 'topic?name=orders&tab=settings', 'groups', `group?id=${encodeURIComponent(group)}`,
  'quorum', 'disks', 'reassignments', 'runs',
];
const post = async (path, body) => assert.ok(
  (await fetch(`${url}/api/${path}`, { method: 'POST', headers: { 'X-Testbed-Console': '1' }, body })).ok, path);

await page.goto(url);

await step('shows an empty cluster', async () => {
  await sees('3 of 3 brokers');
  await lookAtAll('empty', ['brokers', 'groups', 'quorum', 'disks', 'runs', 'topics']);
  await sees('There are no topics');
});
await step('creates a topic', async () => {
  await press(null, 'Create a topic');
  await type('Name', 'orders');
  await type('Partitions', '3');
  await type('Replicas', '3');
  await press('button', 'Create');
  await press('link', 'orders');
  await sees('broker 3: lag 0');
  await lookAtAll('empty', ['topic?name=orders', 'topic?name=orders&tab=messages']);
  await sees('There are no such records');
});
await step('produces', async () => {
  await press('link', 'Produce');
  await type('Key', markup);
  await type(/^Value/, `grüße ${markup}`);
  await type('Headers', 'source=web');
  await press('button', 'Produce');
  await sees('Stored 1 record.');
});
await step('imports', async () => {
  await choose('JSON lines', 'bad.jsonl', '{"value":"lost"}\nnonsense\n');
  await press('button', 'Import');
  await sees('Line 2 is not valid JSON');
  const lines = Array.from({ length: 500 }, (_, i) =>
    JSON.stringify({ key: `customer-${i % 7}`, value: `{"order":${i},"total":${i * 3}}`, timestamp: Date.now() - 500 + i }));
  await choose('JSON lines', 'good.jsonl', `\ufeff${lines.join('\r\n')}\r\n{"valueBase64":"/wA="}`);
  await press('button', 'Import');
  await sees('Stored 501 records.');
});
await step('searches', async () => {
  await press('link', 'Messages');
  await sees('100 records shown');
  await type('Header', 'source=we');
  await press('button', 'Search');
  await sees('1 record shown, 502 read.');
  await press(null, `grüße ${markup}`);
  await sees('source: web');
  await look('search', true);
  await type('Header', '');
  await type('Key contains', 'customer-3');
  await type('Value contains', '"order":1');
  await press('button', 'Search');
  await sees('17 records shown, 502 read.');
  await type('Value contains', '');
});
await step('follows', async () => {
  await press('button', 'Live tail');
  await sees('Following. 0 records');
  await post('messages?topic=orders', '{"key":"other"}\n{"key":"customer-3","value":"just now"}');
  await sees('just now');
  await sees('Following. 1 record');
  await press('button', 'Stop');
});
await step('exports', async () => {
  await press('button', 'Search');
  await sees('72 records shown');
  await press(null, 'Export or copy');
  const [download] = await Promise.all([page.waitForEvent('download'), press('link', 'Export as JSON lines')]);
  const keys = readFileSync(await download.path(), 'utf8').trim().split('\n').map(line => JSON.parse(line).key);
  assert.deepEqual(keys, Array(72).fill('customer-3'));
});
await step('copies', async () => {
  await post('topics?name=archive');
  await type('Copy to topic', 'orders');
  await press('button', 'Copy');
  await sees('copy them to another topic');
  await type('Copy to topic', 'archive');
  await press('button', 'Copy');
  await sees('Copied 72 records to archive.');
});
await step('changes a setting', async () => {
  await open('topic?name=orders&tab=settings');
  await type('Filter', 'retention.bytes');
  await press('button', 'Change retention.bytes');
  await type('New value', 'much');
  await press('button', 'Save');
  await sees('INVALID_CONFIG');
  await type('New value', '123456789');
  await press('button', 'Save');
  await sees('set for this topic');
});
await step('says which records a setting deletes', async () => {
  await open('topic?name=archive&tab=settings');
  await type('Filter', 'retention.bytes');
  await press('button', 'Change retention.bytes');
  await type('New value', '0');
  await press('button', 'Save');
  await sees('Retention will delete 72 records');
  await type('Type the name archive', 'archive');
  await look('loss', true);
  await press('button', 'Change and delete');
  await sees('set for this topic');
});
await step('resets offsets', async () => {
  await post(`reset?group=${encodeURIComponent(group)}`, JSON.stringify([0, 1, 2].map(partition => ({ topic: 'orders', partition, offset: 0 }))));
  await press('link', 'Groups');
  await press('link', group);
  await sees('Lag: 504 records');
  await reach(page.getByLabel('Reset to'));
  await page.keyboard.press('ArrowDown');
  await press('button', 'Preview');
  await sees('Nothing has been changed yet.');
  await look('preview', true);
  await press('button', 'Apply these offsets');
  await sees('Lag: 0 records');
  assert.equal(await page.locator(':focus').textContent(), 'Preview');
});
await step('opens a run', async () => {
  await press('link', 'Simulations');
  await choose('Plan file', 'plan.json', JSON.stringify({
    version: 1, seed: 1, durationMs: 500, nodes: [{ id: 1 }], topics: [{ name: 't', partitions: 1 }],
    clients: [{ kind: 'producer', id: 101, topic: 't' }], faults: [],
  }));
  await press('button', 'Open');
  await sees('every promise held');
  await page.frameLocator('iframe').getByText('testbed sim replay').first().waitFor({ state: 'attached' });
  await look('run');
});
await step('shows every page', () => lookAtAll('data', pages));
await step('shows errors', async () => {
  await lookAtAll('error', ['nothing', 'broker?id=9', 'group?id=none', 'topic?name=none&tab=messages', 'topic?name=none']);
  await sees("Topic 'none' does not exist");
});
await step('shows a lost broker', async () => {
  process.kill(Number(otherPid), 'SIGKILL');
  await open('brokers');
  await sees(/^(down|not responding)$/);
  await sees('is down, cut off or still starting');
  await lookAtAll('down', screenshots ? pages : ['topics']);
  await open('topics');
  await sees('3 under-replicated');
});
await step('shows a lost node', async () => {
  process.kill(Number(ownPid), 'SIGKILL');
  await sees('The data below is from an earlier request');
  await look('lost-old');
  await lookAtAll('lost', screenshots ? pages : ['quorum']);
});
await step('runs no text and asks no other host', async () => assert.deepEqual(troubles, []));
await browser.close();
