// Checks that the page of `vmreplay watch` updates itself when a scenario file changes.
// usage: node live.mjs ADDRESS FILE SCREENSHOTS
// FILE is a scenario with one run, which passes.
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { launch } from './browser.mjs';

const [address, file, screenshots] = process.argv.slice(2);
const good = readFileSync(file, 'utf8');
const impossible = 'expect:\n  - {name: impossible, eventually: "false", within: 5s}\n';

const { context, close } = await launch();
const problemsSeen = [];
try {
  const page = await context.newPage();
  page.on('console', (m) => { if (m.type() === 'error' || m.type() === 'warning') problemsSeen.push(`console: ${m.text()}`); });
  page.on('pageerror', (e) => problemsSeen.push(`exception: ${e.stack}`));
  page.on('request', (r) => { if (!r.url().startsWith(address)) problemsSeen.push(`request: ${r.url()}`); });
  await page.goto(address);
  await page.locator('a.cell').click();

  // becomes waits until the page is ready and the run's cell shows the given text.
  const becomes = async (text) => {
    await page.waitForFunction((t) => document.body.dataset.ready && document.querySelector('a.cell')?.textContent === t, text);
    assert.ok(new URL(page.url()).hash.startsWith(await page.getAttribute('a.cell', 'href')), 'the same run is still open');
  };
  const problems = () => page.locator('#problem').count();
  const shot = (name) => page.screenshot({ path: join(resolve(screenshots), `${name}.png`) });
  mkdirSync(resolve(screenshots), { recursive: true });

  await becomes('green');
  await page.fill('#object', 'vm');
  writeFileSync(file, good + impossible);
  await becomes('red!');
  assert.equal(await page.inputValue('#object'), 'vm', 'the filter is kept');
  assert.match(await page.textContent('.checks li.no'), /impossible/);
  await shot('live-red');

  writeFileSync(file, `${good}unknown: 1\n`);
  await page.waitForSelector('#problem');
  assert.match(await page.textContent('#problem'), /unknown field/);
  assert.match(await page.textContent('.sum'), /out of date/);
  await becomes('red!'); // the last verdict is still shown with the error
  await shot('live-problem');

  writeFileSync(file, good);
  await becomes('green');
  assert.equal(await problems(), 0, 'the error is gone');
  assert.deepEqual(problemsSeen, []);
} finally {
  await close();
}
