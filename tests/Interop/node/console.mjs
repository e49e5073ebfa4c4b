// console.mjs URL FOLDER OTHER-PID OWN-PID: uses the console of a new cluster by keyboard, and kills two nodes.
// It prints each step that held. With SCREENSHOTS=DIR it saves every page, and checks each in all four looks.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import axe from 'axe-core';
import { chromium } from 'playwright-core';

const [url, folder, otherPid, ownPid] = process.argv.slice(2);
const screenshots = process.env.SCREENSHOTS;
const markup = '<img src=x onerror=alert(1)>';
const group = `billing ${markup}`;
const pages = [
  'brokers', 'broker?id=3', 'topics', 'topic?name=orders', 'topic?name=orders&tab=messages',
  'topic?name=orders&tab=produce', 'topic?name=orders&tab=settings', 'groups', `group?id=${encodeURIComponent(group)}`,
  'quorum', 'disks', 'runs',
];
const looks = [[400, 'dark'], ...screenshots ? [[400, 'light'], [1280, 'dark']] : [], [1280, 'light']];

const browser = await chromium.launch({ executablePath: '/usr/bin/chromium' });
const page = await (await browser.newContext({ viewport: { width: 1280, height: 800 } })).newPage();
page.setDefaultTimeout(90_000);
const troubles = [];
page.on('pageerror', error => troubles.push(error.message));
page.on('dialog', dialog => troubles.push(`a dialog says ${dialog.message()}`));
page.on('console', message => /Content Security/.test(message.text()) && troubles.push(message.text()));
page.on('request', request => /^(data|blob):/.test(request.url()) || request.url().startsWith(url) || troubles.push(request.url()));

const step = async (name, check) => {
  await check().catch(async error => {
    throw new Error(`${name}: ${error.message}\nThe page says: ${JSON.stringify(await page.locator('body').innerText())}`.slice(0, 2500));
  });
  console.log(name);
};
const post = async (path, body) => assert.ok(
  (await fetch(`${url}/api/${path}`, { method: 'POST', headers: { 'X-Testbed-Console': '1' }, body })).ok, path);
const sees = text => page.getByText(text).first().waitFor();
const isDrawn = () => page.evaluate('new Promise(done => requestAnimationFrame(() => requestAnimationFrame(() => setTimeout(done))))');
const open = async path => {
  await page.evaluate(hash => void (location.hash = hash), `#/${path}`);
  await isDrawn();
  await page.locator('[aria-busy=true]').waitFor({ state: 'detached' });
};

// Reaches an element with the Tab key alone.
const reach = async target => {
  const element = await target.first().elementHandle();
  for (let presses = 0; !await element.evaluate(it => it === document.activeElement); presses++) {
    assert.ok(presses < 300, `Tab does not reach ${target}`);
    await page.keyboard.press('Tab');
  }
};
const press = async (role, name) => {
  await reach(role ? page.getByRole(role, { name, exact: true }) : page.locator('summary', { hasText: name }));
  await page.keyboard.press('Enter');
  await isDrawn();
};
const type = async (label, text) => {
  await reach(page.getByLabel(label));
  await page.keyboard.press('Control+A');
  await page.keyboard.press('Delete');
  await page.keyboard.insertText(text);
};
const choose = async (label, name, text) => {
  writeFileSync(`${folder}/${name}`, text);
  await reach(page.getByLabel(label));
  await page.getByLabel(label).setInputFiles(`${folder}/${name}`);
};

// Checks that the page fits the window, and with isAudited also the rules of accessibility, such as contrast.
const look = async (name, isAudited) => {
  for (const [width, colorScheme] of looks) {
    await page.setViewportSize({ width, height: 800 });
    await page.emulateMedia({ colorScheme });
    await isDrawn();
    assert.ok(await page.evaluate('document.documentElement.scrollWidth <= innerWidth'), `${name} is wider than ${width}`);
    if (isAudited) {
      const { violations } = await page.evaluate('axe.run({ iframes: false, preload: false })');
      assert.deepEqual(violations.map(it => `${name}: ${it.help}: ${it.nodes[0].html}`), []);
    }
    screenshots && await page.screenshot({ path: `${screenshots}/${name.replace(/\W+/g, '-').slice(0, 50)}-${width}-${colorScheme}.png` });
  }
};
const lookAtAll = async (state, paths = pages) => {
  for (const path of paths) {
    await open(path);
    await look(`${state}-${path}`, screenshots || path === 'brokers');
  }
};

await page.goto(url);
await page.evaluate(axe.source);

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
await step('shows every page', () => lookAtAll('data'));
await step('shows errors', async () => {
  await lookAtAll('error', ['nothing', 'broker?id=9', 'group?id=none', 'topic?name=none&tab=messages', 'topic?name=none']);
  await sees("Topic 'none' does not exist");
});
await step('shows a lost broker', async () => {
  process.kill(Number(otherPid), 'SIGKILL');
  await open('brokers');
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
