// The browser checks of the first screen of a page whose scenarios have the label "featured".
import assert from 'node:assert/strict';
import { assertFits, serious } from './asserts.mjs';
import { ready } from './browser.mjs';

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
      assert.deepEqual(await cards.first().locator('.caption').allTextContents(), ['apply VirtualMachine', 'patch'], 'a caption without room loses its kind');
      const last = await page.locator('#featured .keys').boundingBox();
      assert.ok(last.y + last.height <= LAPTOP.height, `the legend of the cards ends at ${last.y + last.height} pixels, below the first screen`);
      assert.ok((await page.locator('.matrix').first().boundingBox()).y > last.y, 'the matrix follows the cards');
      assert.deepEqual(await serious(page), [], scheme);
    }
  },

  async 'marks-where-the-runs-part'(tools) {
    const page = await openDrawn(tools, LAPTOP), card = page.locator('#featured article').first();
    const sentence = /event "edited" at 61s woke virtualization-controller, which did not delete Pod default\/virt-launcher-vm-\w+\. The variant node-selector/;
    assert.match(await card.locator('.parts').textContent(), sentence);
    assert.match(await card.locator('.found').first().textContent(), /status\.phase = "Pending"/);
    assert.ok((await card.locator('text.soft title').allTextContents()).includes('queue vm-controller'), 'the card has the lanes of the controller');
    assert.deepEqual(await page.locator('#featured text.parting').allTextContents(),
      ['virtualization-controller did not delete the Pod', 'kube-ovn-controller did not requeue default/migration']);

    assert.equal(await page.textContent('#viewer-title'), 'node-selector-edited-after, variant none', '"Go to the timeline" leads to the first card\'s run');
    assert.match(await page.textContent('#parts'), sentence);
    assert.doesNotMatch(await page.textContent('#viewer .checks'), /enqueued nothing/);
    assert.equal(await page.locator('#viewer g.parting .arrow').count(), 1, 'an arrow leads from the event to the reconcile');
    await page.click('#to-parting');
    assert.match(await page.textContent('.details'), /default\/vm, attempt \d+.*did not delete Pod.*from61\.002000s/);
    await page.click('#violation');
    assert.match(await page.textContent('.details'), /deliver VirtualMachine\.virtualization\.deckhouse\.io .*executed at61\.002000s/);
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
    await ready(page);
    assert.deepEqual(await page.locator('#viewer .chart .name').allTextContents(),
      ['target-pod-not-created, variant none (red)', 'target-pod-not-created, variant target-pod-retry (green)']);
    await page.goBack();
    await page.waitForSelector('#featured .preview .chart');
    assert.equal(await page.locator('#featured .chart').count(), 2, 'each timeline is drawn once');
  },
};
