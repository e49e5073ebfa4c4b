// console-groups.mjs URL: looks at the share group 'workers' and the streams group 'counter' of the topic 'jobs'.
import assert from 'node:assert/strict';
import { browser, look, open, page, press, sees, step, troubles } from './browser.mjs';

await page.goto(process.argv[2]);
await step('lists both kinds', async () => {
  await open('groups');
  await page.locator('tbody tr', { hasText: /workers\s*3.*share\s*jobs/ }).waitFor();
  await page.locator('tbody tr', { hasText: /counter.*streams/ }).waitFor();
});
await step('shows tasks', async () => {
  await open('group?id=counter');
  await sees('Streams group.');
  await sees('0_0');
  await look('streams', true);
});
await step('resets a share group', async () => {
  await open('group?id=workers');
  await sees('Lag: 3 records');
  await look('share', true);
  await page.getByLabel('Reset to').selectOption('latest');
  await press('button', 'Preview');
  await press('button', 'Apply these offsets');
  await sees('Lag: 0 records');
});
assert.deepEqual(troubles, []);
await browser.close();
