// console-actions.mjs URL FOLDER BOOTSTRAP PASSWORD: signs in over TLS as admin, and checks that each action does what
// the page has shown, and that the page reports what has happened. It prints each step that held.
import assert from 'node:assert/strict';
import kafkajs from 'kafkajs';
import { browser, choose, open, page, sees, step, troubles } from './browser.mjs';
import { confirm, fill, press, row, signIn, unfold } from './forms.mjs';

const [url, , bootstrap, password] = process.argv.slice(2);
const clientOf = sasl => new kafkajs.Kafka({ brokers: [bootstrap], sasl, logLevel: kafkajs.logLevel.NOTHING });
const kafka = clientOf({ mechanism: 'plain', username: 'admin', password });
const admin = kafka.admin();

const post = async (path, ...lines) => {
  const headers = { 'X-Testbed-Console': '1', Authorization: `Basic ${btoa(`admin:${password}`)}` };
  const response = await fetch(`${url}/api/${path}`, { method: 'POST', headers, body: lines.map(it => JSON.stringify(it)).join('\n') });
  assert.ok(response.ok, await response.text());
};
const create = (name, settings = {}) => post(`topics?name=${name}&partitions=1`, settings);
const endOf = async topic => Number((await admin.fetchTopicOffsets(topic))[0].high);
const isGone = text => page.getByText(text).waitFor({ state: 'detached' });
const records = (length, more = {}) => Array.from({ length }, (_, index) => ({ key: `k${index}`, value: `v${index}.`, ...more }));
const changeSetting = async (path, name) => {
  await open(path);
  await page.getByLabel('Filter').fill(name);
  await press(`Change ${name}`);
};

await admin.connect();
await step('signs in over TLS', async () => {
  await signIn('admin', password);
  assert.equal(await page.evaluate('location.protocol'), 'https:');
  await sees('Cluster id');
});
await step('sets a password for each mechanism', async () => {
  await open('users');
  await unfold(/Add|Set/);
  await fill({ user: 'bob ', password: 'changed' });
  await press('Save');
  await sees('ends with a blank');
  await fill({ user: 'bob' });
  await press('Save');
  await sees('Set the password of bob for SCRAM-SHA-256 and SCRAM-SHA-512.');
  for (const mechanism of ['scram-sha-256', 'scram-sha-512']) {
    const bob = clientOf({ mechanism, username: 'bob', password: 'changed' }).admin();
    await bob.connect();
    await bob.disconnect();
  }
});
await step('refuses an ACL that cannot match', async () => {
  await open('acls');
  await unfold(/Add|Set/);
  await page.getByLabel('Read').check();
  await fill({ principal: 'user:bob', name: 'orders' });
  await press('Add');
  await page.getByRole('alert').getByText('User:bob').waitFor();
});
await step('stores a double click once', async () => {
  await create('clicks');
  await open('topic?name=clicks&tab=produce');
  await fill({ value: 'once' });
  await page.getByRole('button', { name: 'Produce' }).dblclick({ delay: 100 });
  await sees('Stored 1 record.');
  await fill({ value: 'another' });
  await isGone('Stored 1 record.');
  await choose('JSON lines', 'two.jsonl', '{"value":"a"}\n{"value":"b"}');
  await page.getByRole('button', { name: 'Import' }).dblclick({ delay: 100 });
  await sees('Stored 2 records.');
  assert.equal(await endOf('clicks'), 3);
});
await step('names the refused line of an import', async () => {
  await create('latest', { 'cleanup.policy': 'compact' });
  await open('topic?name=latest&tab=produce');
  await choose('JSON lines', 'keys.jsonl', records(10).with(6, { value: 'no key' }).map(it => JSON.stringify(it)).join('\n'));
  await press('Import');
  await sees('Stored 9 records.');
  await sees(/line 7: /);
  assert.equal(await endOf('latest'), 9);
});
await step('ends a range with its second or its offset', async () => {
  await create('times');
  await post('messages?topic=times', ...[1_000, 2_500, 3_000].map(ms => ({ value: 'v', timestamp: Date.UTC(2026, 0) + ms })));
  await open('topic?name=times&tab=messages');
  await fill({ until: '2026-01-01T00:00:02' });
  await press('Search');
  await sees('2 records shown');
  await fill({ until: '', last: '0' });
  await press('Search');
  await sees('1 record shown');
});
await step('copies only what a live tail has read', async () => {
  await create('followed');
  await open('topic?name=clicks&tab=messages');
  await press('Live tail');
  await sees('Following. 0 records');
  await post('messages?topic=clicks', { value: 'new' });
  await sees('Following. 1 record');
  await press('Stop');
  await isGone('Following.');
  await unfold('the matches of this live tail');
  await fill({ to: 'followed' });
  await press('Copy');
  await sees('Copied 1 record to followed.');
  assert.equal(await endOf('followed'), 1);
});
await step('keeps copying without its page, until it is stopped', async () => {
  await Promise.all([create('large'), create('copied')]);
  await post('messages?topic=large', ...records(24_000, { value: 'v'.repeat(1_000) }));
  const limit = value => post('quotas', { entity: { user: 'admin' }, name: 'producer_byte_rate', value });
  await limit(300_000);
  await open('topic?name=large&tab=messages');
  await unfold('Export or copy');
  await fill({ to: 'copied' });
  await press('Copy');
  await sees('so far');
  await page.goto('about:blank');
  await page.goto(`${url}/#/topic?name=large&tab=messages`);
  await press('Stop the copy');
  await limit(null);
  const report = await page.getByText('Stopped before the end.').innerText();
  assert.equal(Number(report.match(/Copied ([\d,]+)/)[1].replaceAll(',', '')), await endOf('copied'));
});
await step('aborts only the transaction that it has shown', async () => {
  const producer = kafka.producer({ transactionalId: 'pay', transactionTimeout: 600_000 });
  await producer.connect();
  const begin = async () => {
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'times', messages: [{ value: 'paid' }] });
    return transaction;
  };
  const shown = await begin();
  await open('transactions');
  await press('Abort…', row('pay'));
  await page.route(/api\/transactions/, () => {});
  await shown.commit();
  const next = await begin();
  await press('Abort');
  await sees('has ended meanwhile');
  await next.commit();
  await Promise.all([producer.disconnect(), page.keyboard.press('Escape')]);
});
await step('drops a preview that comes too late', async () => {
  await post('reset?group=readers', [{ topic: 'clicks', partition: 0, offset: 2 }]);
  await open('group?id=readers');
  const held = new Promise(resolve => page.route(/to=earliest/, resolve));
  await press('Preview');
  const late = await held;
  await page.getByLabel('Reset to').selectOption('latest');
  await late.continue();
  await press('Preview');
  await press('Apply these offsets');
  await sees('Lag: 0 records');
});
await step('says what a setting would delete', async () => {
  await changeSetting('topic?name=latest&tab=settings', 'cleanup.policy');
  await press('Use default');
  await sees('They cannot be restored.');
  await press('Cancel');
  await sees('set for this topic');
  await changeSetting('topic?name=__consumer_offsets&tab=settings', 'cleanup.policy');
  await press('Use default');
  await sees('the cluster keeps its own state');
});
await step('removes a value that is set for all brokers', async () => {
  await post('settings?broker=all&name=log.cleaner.backoff.ms', 12_345);
  await changeSetting('broker?id=1', 'log.cleaner.backoff.ms');
  await press('Use default on all brokers');
  await row('15000').waitFor();
});
await step('deletes only the topic and the records that it has shown', async () => {
  await open('topic?name=followed');
  await press('Delete records…');
  await sees('up to 1 record');
  await post('messages?topic=followed', { value: 'later' });
  await fill({ confirmation: 'followed' });
  await press('Delete records');
  await sees('Deleted records of 1 partition.');
  assert.equal((await admin.fetchTopicOffsets('followed'))[0].low, '1');
  await page.route(/api\/delete-topic/, async route => {
    await post('delete-topic?topic=followed');
    await create('followed');
    await route.continue();
  });
  await confirm('Delete topic', { confirmation: 'followed' });
  await page.getByRole('dialog').getByRole('alert').waitFor();
  assert.ok((await admin.listTopics()).includes('followed'));
});
await step('runs no text and asks no other host', async () => assert.deepEqual(troubles, []));
await Promise.all([admin.disconnect(), browser.close()]);
