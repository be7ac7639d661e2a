// Assertions that hold for every page.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

// serious returns axe-core's serious and critical accessibility violations.
export async function serious(page) {
  // The page's Content Security Policy would block a script element.
  await page.evaluate(axe);
  const found = await page.evaluate(() => window.axe.run(document, { resultTypes: ['violations'] }));
  return found.violations.filter((v) => ['serious', 'critical'].includes(v.impact))
    .map((v) => `${v.id}: ${v.help}: ${v.nodes.slice(0, 3).map((n) => `${n.target} ${n.failureSummary}`).join(' | ')}`);
}

// assertIntact expects that no text of the test's input has become markup or can disguise a name.
export async function assertIntact(page) {
  assert.equal(await page.evaluate(() => window.broken), undefined, 'a script from the data ran');
  assert.equal(await page.locator('img, iframe, object').count(), 0);
  assert.equal(await page.locator('body script:not(.data)').count(), 1, 'the page has one script');
  const turned = await page.evaluate(() => [...document.querySelectorAll('body :not(script)')]
    .flatMap((e) => [e.title || '', e.getAttribute('aria-label') || '', ...[...e.childNodes].filter((n) => n.nodeType === Node.TEXT_NODE).map((n) => n.data)])
    .filter((text) => /[\u2028-\u202e\u2066-\u2069]/.test(text)));
  assert.deepEqual(turned, [], 'texts with unescaped direction marks');
}

// assertFits expects that the page does not scroll sideways.
export async function assertFits(page) {
  const over = await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth);
  assert.ok(over <= 0, `the page is ${over} pixels too wide`);
}
