// The browser checks of the first screen of a page whose scenarios have the label "featured".
import assert from 'node:assert/strict';
import { assertFits, serious } from './asserts.mjs';

const LAPTOP = { width: 1280, height: 800 };
const PHONE = { width: 360, height: 800 };
const SCHEMES = ['light', 'dark'];

// openDrawn opens the page, and waits for the timelines of both cards.
async function openDrawn({ open, settled }, options) {
  const page = await open('pack', options);
  await page.waitForFunction(() => [...document.querySelectorAll('#featured .preview')].every((p) => p.querySelector('[data-sort]')));
  await settled(page);
  return page;
}

export const featuredChecks = {
  async 'opens-on-the-featured-bugs'(tools) {
    for (const scheme of SCHEMES) {
      const page = await openDrawn(tools, { ...LAPTOP, scheme });
      await tools.shot(page, `featured-${scheme}`);
      const cards = page.locator('#featured article');
      assert.deepEqual(await cards.locator('h3').allTextContents(), ['deckhouse: node-selector-edited-after', 'kube-ovn: target-pod-not-created']);
      assert.match(await cards.last().textContent(), /should have enqueued default\/migration/);
      assert.equal(await page.locator('#featured .violation').count(), 2, 'each timeline shows when its check fails');
      assert.deepEqual(await cards.first().locator('.caption').allTextContents(), ['apply VirtualMachine', 'patch VirtualMachine']);
      const last = await page.locator('#featured .keys').boundingBox();
      assert.ok(last.y + last.height <= LAPTOP.height, `the legend of the cards ends at ${last.y + last.height} pixels, below the first screen`);
      assert.ok((await page.locator('.matrix').first().boundingBox()).y > last.y, 'the matrix follows the cards');
      assert.deepEqual(await serious(page), [], scheme);
    }
  },

  async 'leads-from-a-featured-bug-to-its-fix'(tools) {
    const page = await openDrawn(tools, PHONE);
    for (const colorScheme of SCHEMES) {
      await page.emulateMedia({ colorScheme });
      await tools.shot(page, `featured-phone-${colorScheme}`);
      await assertFits(page);
    }
    const lanes = await page.locator('#featured article').first().locator('text.soft:has(title)').evaluateAll((all) => all.map((text) => text.lastChild.data));
    assert.ok(lanes.length > 3 && new Set(lanes).size === lanes.length, `the shortened names of the lanes differ: ${lanes}`);
    await page.locator('#featured .fixed').last().click();
    await page.waitForFunction(() => document.body.dataset.ready === location.hash);
    assert.deepEqual(await page.locator('#viewer .chart .name').allTextContents(),
      ['target-pod-not-created, variant none (red)', 'target-pod-not-created, variant target-pod-retry (green)']);
    await page.goBack();
    await page.waitForSelector('#featured .preview .chart');
    assert.equal(await page.locator('#featured .chart').count(), 2, 'each timeline is drawn once');
  },
};
