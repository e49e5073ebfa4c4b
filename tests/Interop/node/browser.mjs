// Drives the console in Chromium, for a script whose first arguments are the console's URL and a folder.
// SERVER_KEY is the hash of the one public key that the browser trusts.
// With SCREENSHOTS=DIR it saves every page that it looks at, and checks each in all four looks.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import axe from 'axe-core';
import { chromium } from 'playwright-core';

const [url, folder] = process.argv.slice(2);
export const screenshots = process.env.SCREENSHOTS;
export const markup = '<img src=x onerror=alert(1)>';
const looks = [[400, 'dark'], ...screenshots ? [[400, 'light'], [1280, 'dark']] : [], [1280, 'light']];

export const browser = await chromium.launch({
  executablePath: '/usr/bin/chromium',
  args: process.env.SERVER_KEY ? [`--ignore-certificate-errors-spki-list=${process.env.SERVER_KEY}`] : [],
});
export const page = await (await browser.newContext({ viewport: { width: 1280, height: 800 } })).newPage();
page.setDefaultTimeout(90_000);
export const troubles = [];
page.on('pageerror', error => troubles.push(error.message));
page.on('dialog', dialog => troubles.push(`a dialog says ${dialog.message()}`));
page.on('console', message => /Content Security/.test(message.text()) && troubles.push(message.text()));
page.on('request', request => /^(data|blob):/.test(request.url()) || new URL(request.url()).origin === url || troubles.push(request.url()));

export const step = async (name, check) => {
  await check().catch(async error => {
    throw new Error(`${name}: ${error.message}\nThe page says: ${JSON.stringify(await page.locator('body').innerText())}`.slice(0, 2500));
  });
  console.log(name);
};
export const sees = text => page.getByText(text).first().waitFor();
const isDrawn = () => page.evaluate('new Promise(done => requestAnimationFrame(() => requestAnimationFrame(() => setTimeout(done))))');
export const open = async path => {
  await page.evaluate(hash => void (location.hash = hash), `#/${path}`);
  await isDrawn();
  await page.locator('[aria-busy=true]').waitFor({ state: 'detached' });
};

// Reaches an element with the Tab key alone.
export const reach = async target => {
  const element = await target.first().elementHandle();
  for (let presses = 0; !await element.evaluate(it => it === document.activeElement); presses++) {
    assert.ok(presses < 300, `Tab does not reach ${target}`);
    await page.keyboard.press('Tab');
  }
};
export const press = async (role, name) => {
  await reach(role ? page.getByRole(role, { name, exact: true }) : page.locator('summary', { hasText: name }));
  await page.keyboard.press('Enter');
  await isDrawn();
};
export const type = async (label, text) => {
  await reach(page.getByLabel(label));
  await page.keyboard.press('Control+A');
  await page.keyboard.press('Delete');
  await page.keyboard.insertText(text);
};
export const choose = async (label, name, text) => {
  writeFileSync(`${folder}/${name}`, text);
  await reach(page.getByLabel(label));
  await page.getByLabel(label).setInputFiles(`${folder}/${name}`);
};

// Checks that the page fits the window, and with isAudited also the rules of accessibility, such as contrast.
export const look = async (name, isAudited) => {
  for (const [width, colorScheme] of looks) {
    await page.setViewportSize({ width, height: 800 });
    await page.emulateMedia({ colorScheme });
    await isDrawn();
    assert.ok(await page.evaluate('document.documentElement.scrollWidth <= innerWidth'), `${name} is wider than ${width}`);
    if (isAudited) {
      await page.evaluate('!!window.axe') || await page.evaluate(axe.source);
      const { violations } = await page.evaluate('axe.run({ iframes: false, preload: false })');
      assert.deepEqual(violations.map(it => `${name}: ${it.help}: ${it.nodes[0].html}`), []);
    }
    screenshots && await page.screenshot({ path: `${screenshots}/${name.replace(/\W+/g, '-').slice(0, 50)}-${width}-${colorScheme}.png` });
  }
};
export const lookAtAll = async (state, paths) => {
  for (const path of paths) {
    await open(path);
    await look(`${state}-${path}`, screenshots || path === 'brokers');
  }
};
