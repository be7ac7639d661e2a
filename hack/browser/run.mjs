// Runs the checks of checks.mjs, featured.mjs, navigation.mjs, search.mjs, tests.mjs and objects.mjs in one browser. It writes a file
// named after each check, which is empty if the check passed and holds the error otherwise. A nightly check runs only if it is named.
// usage: node run.mjs PAGES OUTCOMES SCREENSHOTS [CHECK...]
import { mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { launch } from './browser.mjs';
import { checks, nightlyChecks } from './checks.mjs';
import { featuredChecks } from './featured.mjs';
import { navigationChecks } from './navigation.mjs';
import { objectChecks } from './objects.mjs';
import { nightlySearchChecks, searchChecks } from './search.mjs';
import { nightlyTestChecks, testChecks } from './tests.mjs';

const [pages, outcomes, screenshots] = process.argv.slice(2, 5).map((p) => resolve(p));
const chosen = process.argv.slice(5);
for (const folder of [outcomes, screenshots]) mkdirSync(folder, { recursive: true });

const usual = { ...checks, ...featuredChecks, ...navigationChecks, ...searchChecks, ...testChecks, ...objectChecks };
const all = { ...usual, ...nightlyChecks, ...nightlySearchChecks, ...nightlyTestChecks };
const due = chosen.length ? chosen : Object.keys(usual);

const { context, close } = await launch();
const problemsSeen = []; // console errors, exceptions, dialogs and network requests

// A new tab starts a process, so the checks reuse the tabs.
const tabs = [];
let used = 0; // by the current check

async function nextTab() {
  if (used === tabs.length) {
    const page = await context.newPage();
    page.on('console', (m) => { if (m.type() === 'error' || m.type() === 'warning') problemsSeen.push(`console: ${m.text()}`); });
    page.on('pageerror', (e) => problemsSeen.push(`exception: ${e.stack}`));
    page.on('dialog', (d) => { problemsSeen.push(`dialog: ${d.message()}`); d.dismiss(); });
    page.on('request', (r) => { if (r.url().split('#')[0] !== page.own && !/^(data|blob):/.test(r.url())) problemsSeen.push(`request: ${r.url()}`); });
    tabs.push(page);
  }
  await tabs[used].bringToFront();
  return tabs[used++];
}

let loads = 0;

// open loads the named page into a tab that the current check has not used.
async function open(name, { hash = '', width = 1440, height = 1100, scheme = 'light', wait = 'body[data-ready]' } = {}) {
  const page = await nextTab();
  await page.setViewportSize({ width, height });
  await page.emulateMedia({ colorScheme: scheme });
  // Without a new query, a tab that shows this page would only follow the hash.
  page.own = `${pathToFileURL(join(pages, `${name}.html`)).href}?${++loads}`;
  await page.goto(page.own + hash);
  await page.waitForSelector(wait);
  await settled(page);
  return page;
}

// settled waits until pending drawing has finished.
const settled = (page) => page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));

for (const name of due) {
  const before = problemsSeen.length;
  let wrong = '';
  try {
    await all[name]({
      open,
      settled,
      keep: (file, text) => writeFileSync(join(screenshots, file), text),
      shot: (page, title, o) => page.screenshot({ path: join(screenshots, `${title}.png`), ...o }),
    });
  } catch (e) {
    wrong = e.stack;
    for (const [i, page] of context.pages().entries()) await page.screenshot({ path: join(screenshots, `failed-${name}-${i}.png`) }).catch(() => {});
  }
  wrong = [wrong, ...problemsSeen.slice(before)].filter(Boolean).join('\n');
  writeFileSync(join(outcomes, name), wrong);
  used = 0;
}
await close();
