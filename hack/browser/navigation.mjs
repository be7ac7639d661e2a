// The browser checks of moving around a page of many runs: its address, its history, the filter of the matrix and the focus.
import assert from 'node:assert/strict';
import { assertFits } from './asserts.mjs';
import { ready } from './browser.mjs';

const RED = 'target-pod-not-created/none', GREEN = 'target-pod-not-created/target-pod-retry';
const PHONE = { width: 420, height: 800 };

const cell = (page, anchor) => page.locator(`a.cell[href="#${anchor}"]`);
const rows = (page) => page.locator('.matrix tbody th:visible').allTextContents();
const scrolled = (page) => page.evaluate(() => scrollY);

// reloadAt reloads the page as soon as its address matches a pattern.
async function reloadAt(page, pattern) {
  await page.waitForURL(pattern);
  await page.reload();
  await ready(page);
}

export const navigationChecks = {
  async 'filters-the-matrix'({ open, shot }) {
    const page = await open('pack');
    await page.selectOption('#variant', 'node-selector');
    await page.selectOption('#verdict', 'green');
    assert.deepEqual(await rows(page), ['node-selector-edited-after']);
    await page.selectOption('#variant', 'none');
    await page.selectOption('#verdict', 'red');
    await page.selectOption('#controller', 'deckhouse');
    assert.deepEqual((await rows(page)).sort(), ['node-selector-edited-after', 'wrong-affinity']);
    await page.fill('#scenario', 'Affinity');
    await reloadAt(page, /#\?scenario=Affinity&controller=deckhouse&variant=none&verdict=red$/);
    assert.deepEqual(await rows(page), ['wrong-affinity']);
    assert.equal(await page.textContent('#matrix-count'), '1 of 4 scenarios');
    await shot(page, 'matrix-filter');
    await cell(page, 'wrong-affinity/none').click();
    await ready(page);
    assert.equal(await page.textContent('#viewer-title'), 'wrong-affinity, variant none');
    assert.deepEqual(await rows(page), ['wrong-affinity'], 'opening a run keeps the filter');
  },

  async 'returns-to-the-position'({ open, settled }) {
    const page = await open('pack', { width: 1280, height: 800 });
    for (const anchor of [RED, 'wrong-affinity/none']) { // from the cards, and then from a run
      await cell(page, anchor).evaluate((a) => a.scrollIntoView({ block: 'center' }));
      const before = await scrolled(page);
      await cell(page, anchor).click();
      await ready(page);
      assert.ok(await scrolled(page) > before, 'the page moves to the timeline');
      await page.goBack();
      await ready(page);
      await settled(page);
      assert.equal(await scrolled(page), before);
      await page.goForward();
      await ready(page);
    }
    const linked = await open('pack', { hash: `#${RED}` });
    await linked.click('#to-featured a');
    await linked.waitForSelector('#featured .chart');
    await settled(linked);
    assert.equal(await scrolled(linked), 0);
  },

  async 'reloads-the-view'({ open }) {
    const page = await open('pack', { hash: `#${RED}+${GREEN}` });
    await page.locator('.chart .att.dropped').click();
    await reloadAt(page, /~reconcile/);
    assert.match(await page.textContent('.details h3'), /default\/migration, attempt 2/);
    await page.locator('.chart').last().locator('.m.call').click();
    await page.selectOption('#mode', 'linear');
    await page.uncheck('#logs');
    await page.check('#arrows');
    await page.click('#unmask');
    await reloadAt(page, /unmasked=true@second:/);
    assert.match(await page.textContent('.details h3'), /call ovn-nb/);
    const options = [page.inputValue('#mode'), page.isChecked('#logs'), page.isChecked('#arrows'), page.getAttribute('#unmask', 'aria-pressed')];
    assert.deepEqual(await Promise.all(options), ['linear', false, true, 'true']);
  },

  async 'forgets-the-selection'({ open, settled }) {
    const page = await open('pack', { hash: `#${RED}@1.002000s` });
    assert.equal(await page.locator('.row[aria-selected=true]').count(), 1);
    await cell(page, GREEN).click();
    await ready(page);
    await settled(page);
    assert.equal(await page.locator('.row[aria-selected=true], .sel, .chosen').count(), 0);
  },

  async 'draws-a-comparison'({ open }) {
    for (const hash of [`#${RED}+${GREEN}`, `#${GREEN}+${RED}`]) {
      const page = await open('pack', { ...PHONE, hash });
      assert.match((await page.locator('.endings .add').allTextContents()).join('\n'), /requested-chassis/, hash);
      assert.equal(await page.locator('.endings .del').count(), 0, hash);
      const boxes = await page.locator('.chart text:is(.bad, .warn)').evaluateAll((all) => all.map((t) => ({ text: t.textContent, ...t.getBoundingClientRect().toJSON() })));
      const overlap = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
      assert.ok(boxes.length >= 5, `${boxes.length} labels`);
      assert.deepEqual(boxes.filter((a) => boxes.some((b) => a !== b && overlap(a, b))).map((a) => a.text), []);
    }
  },

  async 'compares-by-keyboard'({ open }) {
    const page = await open('pack', { hash: `#${RED}` });
    await page.focus('#compare');
    for (const variant of ['scheduling-retry', 'target-pod-retry']) {
      await page.keyboard.press('ArrowDown');
      await page.waitForURL(new RegExp(`/${variant}$`));
      await ready(page);
      assert.equal(await page.evaluate(() => document.activeElement.id), 'compare');
    }
  },

  async 'keeps-the-names'({ open, shot }) {
    const page = await open('pack', PHONE), box = page.locator('#matrix .scroll').first(), name = box.locator('tbody th').first();
    await box.scrollIntoViewIfNeeded();
    const before = await name.boundingBox();
    assert.ok(await box.evaluate((b) => { b.scrollLeft = 500; return b.scrollLeft; }) > 0, 'the matrix is wider than its box');
    assert.equal((await name.boundingBox()).x, before.x);
    assert.ok(before.width < PHONE.width / 2, `the names take ${before.width} pixels`);
    await assertFits(page);
    await shot(page, 'matrix-phone');
  },

  async 'closes-the-details'({ open, shot }) {
    const page = await open('pack', { ...PHONE, hash: `#${RED}` });
    for (const close of [() => page.click('#close'), () => page.keyboard.press('Escape')]) {
      await page.click('#dropped');
      assert.ok(await page.isVisible('.chosen'));
      await shot(page, 'details-phone');
      await close();
      assert.equal(await page.locator('.chosen, .row[aria-selected=true]').count(), 0);
    }
  },

  // A browser resolves a marker's ID to the first element that has it, and draws no marker that is hidden.
  async 'draws-arrow-heads'({ open, settled }) {
    const page = await open('pack');
    await page.locator('#featured h3 a').last().click();
    await ready(page);
    await settled(page);
    const isOwn = await page.locator('#viewer [marker-end]').evaluateAll((all) => all.map((arrow) =>
      document.querySelector(arrow.getAttribute('marker-end').slice('url('.length, -1)).ownerSVGElement === arrow.ownerSVGElement));
    assert.deepEqual(isOwn, [true]);
  },

  async 'notices-bad-links'({ open }) {
    const page = await open('pack', { hash: `#${RED}` });
    for (const [rest, notice] of [['@abc', /event abc/], ['@-1s', /event -1s/], ['@step~999', /event step~999/], ['+gone/<b>', /no timeline of gone\/%3Cb%3E/], ['@second:1s', /event second:1s/]]) {
      await page.evaluate((hash) => { location.hash = hash; }, `#${RED}${rest}`);
      await ready(page);
      assert.match(await page.textContent('#lost'), notice);
      assert.equal(await page.locator('#viewer .chart').count(), 1, 'the run is shown');
    }
  },
};
