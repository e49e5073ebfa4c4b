// console-admin.mjs URL FOLDER BOOTSTRAP: administers a new node that has logins and ACLs, as the super user admin.
// It prints each step that held.
import assert from 'node:assert/strict';
import kafkajs from 'kafkajs';
import { browser, look, lookAtAll, markup, open, page, screenshots, sees, step, troubles } from './browser.mjs';
import { confirm, fill, press, row, signIn, unfold } from './forms.mjs';

const [url, , bootstrap] = process.argv.slice(2);
const sasl = { mechanism: 'plain', username: 'admin', password: 'secret' };
const kafka = new kafkajs.Kafka({ brokers: [bootstrap], sasl, logLevel: kafkajs.logLevel.NOTHING, retry: { retries: 20 } });
const large = '9007199254740993';
const oddName = `a/b%2F ?#${markup}`;
const order = (...more) => JSON.stringify({
  type: 'record', name: 'Order', fields: [{ name: 'id', type: 'long' }, { name: 'note', type: 'string' }, ...more],
});

const post = async (path, ...lines) => {
  const headers = { 'X-Testbed-Console': '1', 'Content-Type': 'application/json', Authorization: `Basic ${btoa('admin:secret')}` };
  const response = await fetch(`${url}/${path}`, { method: 'POST', headers, body: lines.map(it => JSON.stringify(it)).join('\n') });
  assert.ok(response.ok, await response.text());
};
const firstRowHas = text => page.locator('tbody tr:first-child', { hasText: text }).waitFor();

await step('shows the user', async () => {
  await signIn('admin', 'secret');
  await sees('Cluster id');
  await lookAtAll('empty', screenshots ? ['subjects', 'acls', 'users', 'quotas', 'transactions'] : []);
});
await step('creates a topic with settings', async () => {
  await open('topics');
  await unfold('Create a topic');
  await fill({ name: 'orders', partitions: '1', settings: 'retention.ms = 172800000\n\ncleanup.policy=compact,delete' });
  await press('Create');
  await row('compact,delete').waitFor();
  await open('topic?name=orders&tab=settings');
  await sees('2 days, set for this topic');
  await press('Change retention.ms');
  assert.equal(await page.getByLabel('New value').inputValue(), '172800000');
  await look('setting', screenshots);
});
await step('registers and compares schemas', async () => {
  await open('subjects');
  await unfold('Register a schema');
  await fill({ subject: 'orders-value', schema: order() });
  await press('Register');
  await sees('The schema is version 1');
  await unfold('Register a new version');
  await fill({ schema: order({ name: 'cents', type: 'long' }) });
  await press('Check');
  await page.getByRole('alert').getByText('cents').waitFor();
  await look('incompatible', screenshots);
  await fill({ schema: order({ name: 'cents', type: 'long', default: 42 }).replace('42', large) });
  await press('Register');
  await page.locator('ins', { hasText: `"default": ${large}` }).waitFor();
  await sees('5 lines added, 0 removed.');
  await look('difference', true);
  await unfold('Change the compatibility');
  await page.getByLabel('Level').selectOption('FULL');
  await press('Save');
  await page.locator('dd', { hasText: 'FULL' }).waitFor();
});
await step('produces with a schema, and a tombstone', async () => {
  await open('topic?name=orders&tab=produce');
  await page.locator('[name=valueSubject][value=orders-value]').waitFor();
  await fill({ key: 'first', value: '{"id": "one", "note": ""}' });
  await press('Produce');
  await sees('The value was not encoded');
  await look('produce', screenshots);
  await fill({ value: `{"id": ${large}, "note": "😀 ${markup}"}` });
  await press('Produce');
  await sees('Stored 1 record.');
  await page.getByLabel('Tombstone').check();
  await Promise.all([page.waitForResponse(/api\/messages/), press('Produce')]);
});
await step('decodes, and keeps a search in the URL', async () => {
  await post('api/messages?topic=orders', { keyBase64: 'AAAAKg==', valueBase64: 'AAAAAGP/' });
  await open('topic?name=orders&tab=messages');
  await row(/int3242hex00 00 00 00 63 ff/).waitFor();
  await page.locator('.tag', { hasText: 'tombstone' }).waitFor();
  await fill({ value: '"note": "😀' });
  await press('Search');
  await page.reload();
  await sees('1 record shown, 3 read.');
  await unfold(large);
  await page.locator('pre', { hasText: `"id": ${large}, "note": "😀 ${markup}"` }).waitFor();
  await look('decoded', true);
  await page.getByRole('link', { name: 'schema 2' }).press('Enter');
  await sees('orders-value, version 2');
});
await step('sorts by size and lag, and goes to a committed offset', async () => {
  await post('api/topics?name=visits&partitions=1');
  await post('api/messages?topic=visits', ...Array.from({ length: 150 }, (_, index) => ({ value: `visit ${index}.` })));
  await post('api/reset?group=fast', [{ topic: 'visits', partition: 0, offset: 141 }]);
  await post('api/reset?group=slow', [{ topic: 'visits', partition: 0, offset: 20 }]);
  await open('topics');
  await press('Size');
  await firstRowHas('visits');
  await open('topic?name=visits&tab=consumers&sort=-Lag');
  await firstRowHas('slow130');
  await open('group?id=slow');
  await page.getByRole('link', { name: '20' }).press('Enter');
  await firstRowHas('visit 20.');
  await press('Find more');
  await firstRowHas('visit 120.');
});
await step('aborts a transaction', async () => {
  const producer = kafka.producer({ transactionalId: oddName, transactionTimeout: 600_000 });
  await producer.connect();
  await (await producer.transaction()).send({ topic: 'visits', messages: [{ value: 'open' }] });
  await producer.disconnect();
  await open('transactions');
  await row('visits-0').waitFor();
  await look('transactions', screenshots);
  await confirm('Abort');
  await row('Empty').waitFor();
});
await step('changes users, ACLs and quotas', async () => {
  const additions = [
    ['users', 'Save', 'user', { password: 'hers' }, ''],
    ['acls', 'Add', 'principal', { name: 'orders' }, 'User:'],
    ['quotas', 'Save', 'user', { value: '1048576' }, ''],
  ];
  for (const [path, action, field, rest, prefix] of additions) {
    await open(path);
    await unfold(/Add|Set/);
    path === 'acls' && await page.getByLabel('Read').check();
    for (const name of ['alice', oddName]) {
      await fill({ [field]: prefix + name, ...rest });
      await press(action);
      await row(name).waitFor();
      await page.locator('[aria-busy=true]').waitFor({ state: 'detached' });
    }
    await look(path, screenshots);
    await confirm('Delete', {}, row(oddName));
    await row(oddName).waitFor({ state: 'detached' });
    await row('alice').waitFor();
  }
});
await step('deletes only after a confirmation', async () => {
  await open('group?id=slow');
  await confirm('Delete group');
  await row('fast').waitFor();
  assert.equal(await row('slow').count(), 0);
  await open('topic?name=visits');
  await confirm('Delete topic', { confirmation: 'orders' });
  await sees('nothing was changed');
  await look('confirmation', true);
  await page.keyboard.press('Escape');
  await confirm('Delete records', { below: '77', confirmation: 'visits' });
  await page.getByRole('link', { name: '77' }).waitFor();
  await confirm('Add partitions', { count: '2' });
  await row('broker').nth(1).waitFor();
  await confirm('Delete topic', { confirmation: 'visits' });
  await row('orders').waitFor();
  await row('visits').waitFor({ state: 'detached' });
});
await step('deletes a subject in two steps', async () => {
  await post(`subjects/${encodeURIComponent(oddName)}/versions`, { schema: '"string"' });
  await open(`subject?name=${encodeURIComponent(oddName)}`);
  await confirm('Delete subject');
  await page.getByLabel('Deleted subjects').check();
  await page.getByRole('link', { name: oddName }).press('Enter');
  await confirm('Delete subject permanently', { confirmation: oddName });
  await page.getByLabel('Deleted subjects').check();
  await sees('Nothing matches the filter.');
});
await step('signs out', async () => {
  await press('Sign out');
  await sees('You are signed out.');
  const [request] = await Promise.all([page.waitForRequest(/about/), page.evaluate('fetch("api/about").then(it => it.text())')]);
  assert.equal(await request.headerValue('authorization'), `Basic ${btoa('signed-out:')}`);
});
await step('shows denials', async () => {
  await signIn('alice', 'hers');
  await open('topics');
  await sees('needs Describe on the cluster');
  await open('topic?name=orders&tab=messages');
  await sees(large);
  await open('topic?name=orders');
  await confirm('Delete topic', { confirmation: 'orders' });
  await sees('TOPIC_AUTHORIZATION_FAILED');
  await look('denied', screenshots);
  await open('subject?name=orders-value');
  await confirm('Delete version');
  await sees('needs the permission Delete');
  await lookAtAll('denied', ['acls']);
  await sees('CLUSTER_AUTHORIZATION_FAILED');
});
await step('runs no text and asks no other host', async () => assert.deepEqual(troubles, []));
await browser.close();
