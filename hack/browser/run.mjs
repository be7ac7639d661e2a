// Runs the checks of checks.mjs and search.mjs in one browser. It writes a file named after each check,
// which is empty if the check passed and holds the error otherwise.
// usage: node run.mjs PAGES OUTCOMES SCREENSHOTS
import { mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { launch } from './browser.mjs';
import { checks } from './checks.mjs';
import { searchChecks } from './search.mjs';

const [pages, outcomes, screenshots] = process.argv.slice(2).map((p) => resolve(p));
for (const folder of [outcomes, screenshots]) mkdirSync(folder, { recursive: true });

const { context, close } = await launch();
const problemsSeen = []; // console errors, exceptions, dialogs and network requests

// open opens the named page in a new tab.
async function open(name, { hash = '', width = 1440, height = 1100, scheme = 'light', wait = 'body[data-ready]' } = {}) {
  const page = await context.newPage();
  await page.setViewportSize({ width, height });
  await page.emulateMedia({ colorScheme: scheme });
  page.on('console', (m) => { if (m.type() === 'error' || m.type() === 'warning') problemsSeen.push(`console: ${m.text()}`); });
  page.on('pageerror', (e) => problemsSeen.push(`exception: ${e.stack}`));
  page.on('dialog', (d) => { problemsSeen.push(`dialog: ${d.message()}`); d.dismiss(); });
  const own = pathToFileURL(join(pages, `${name}.html`)).href;
  page.on('request', (r) => { if (r.url().split('#')[0] !== own && !/^(data|blob):/.test(r.url())) problemsSeen.push(`request: ${r.url()}`); });
  await page.goto(own + hash);
  await page.waitForSelector(wait);
  await settled(page);
  return page;
}

// settled waits until pending drawing has finished.
const settled = (page) => page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));

for (const [name, check] of Object.entries({ ...checks, ...searchChecks })) {
  const before = problemsSeen.length;
  let wrong = '';
  try {
    await check({ open, settled, keep: (file, text) => writeFileSync(join(screenshots, file), text), shot: (page, title, o) => page.screenshot({ path: join(screenshots, `${title}.png`), ...o }) });
  } catch (e) {
    wrong = e.stack;
    for (const [i, page] of context.pages().entries()) await page.screenshot({ path: join(screenshots, `failed-${name}-${i}.png`) }).catch(() => {});
  }
  wrong = [wrong, ...problemsSeen.slice(before)].filter(Boolean).join('\n');
  writeFileSync(join(outcomes, name), wrong);
  for (const page of context.pages().slice(1)) await page.close();
}
await close();
