// The browser checks of the page of a plain vmreplay test. They receive the same tools as those of checks.mjs.
import assert from 'node:assert/strict';
import { assertFits, assertIntact, serious } from './asserts.mjs';

async function assertOnFirstScreen(page, selector) {
  const box = await page.locator(selector).first().boundingBox();
  assert.ok(box.y < page.viewportSize().height, `${selector} begins ${box.y} pixels from the top`);
}

export const testChecks = {
  async 'opens-on-the-failed-test'({ open, shot }) {
    const page = await open('tests', { width: 390, height: 844 });
    assert.match(await page.textContent('.sum'), /2 tests: 1 failed/);
    assert.match(await page.textContent('#viewer-title'), /^TestFails\/.*<img/);
    assert.match(await page.textContent('#failure'), /markup_test\.go:\d+\n.*<img src=x/);
    await assertOnFirstScreen(page, '#failure');
    assert.ok(await page.locator('.chart svg').count() > 0, 'the failed test has no timeline');
    await assertIntact(page);
    await assertFits(page);
    assert.deepEqual(await serious(page), []);
    await shot(page, 'plain-failure');

    await page.click('.tests .cell.green');
    await page.waitForSelector('#viewer-title:text-is("TestPasses")');
    assert.match(await page.textContent('#replay'), /^vmreplay show [0-9a-f]{8} --test TestPasses$/);
  },
};

export const nightlyTestChecks = {
  async 'explains-the-failed-test'({ open, shot }) {
    const page = await open('mistakes');
    assert.equal(await page.textContent('#viewer-title'), 'TestMistakeInAName');
    assert.match(await page.textContent('#explanation'), /create of Secret default\/One/);
    for (const part of ['#failure', '#explanation', '.chart svg']) await assertOnFirstScreen(page, part);
    assert.deepEqual(await serious(page), []);
    await shot(page, 'explained-test');
  },
};
