// Uses the console's forms directly, for scripts that do not test the keyboard.
import { page } from './browser.mjs';

const [url] = process.argv.slice(2);

export const press = (name, within = page) => within.getByRole('button', { name, exact: true }).first().press('Enter');
export const unfold = text => page.locator('summary', { hasText: text }).press('Enter');
export const row = text => page.locator('tbody tr', { hasText: text });
export const fill = async fields => {
  for (const [name, value] of Object.entries(fields)) {
    await page.locator(`[name="${name}"]`).fill(value);
  }
};
export const confirm = async (action, fields = {}, within = page) => {
  await press(`${action}…`, within);
  await fill(fields);
  await press(action);
};
export const signIn = async (user, password) => {
  await page.goto(`${url.replace('//', `//${user}:${password}@`)}/api/user`);
  await page.goto(url);
  await page.locator('header', { hasText: user }).waitFor();
};
