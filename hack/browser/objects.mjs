// The browser checks of the objects on a page. They receive the same tools as those of checks.mjs.
import assert from 'node:assert/strict';
import { assertFits, assertIntact, serious } from './asserts.mjs';

const caption = (page) => page.textContent('#objects .caption');
const yaml = (page) => page.textContent('#objects .yaml');
const object = (page, text) => page.locator('#objects .names button', { hasText: text });
const step = (page, text) => page.locator('.row', { hasText: text }).first().click();

async function openRotation(open, options) {
  const page = await open('objects', options);
  assert.equal(await page.textContent('#viewer-title'), 'TestRotation/expires_the_pass');
  return page;
}

export const objectChecks = {
  async 'shows-objects-at-each-step'({ open, settled, shot }) {
    const page = await openRotation(open);
    assert.match(await page.textContent('#objects h3'), /at the end/);

    await step(page, 'create Pass');
    assert.match(await caption(page), /^Pass default\/one.*created at .* by test at .*objects_test\.go:\d+/);
    assert.doesNotMatch(await yaml(page), /phase/);
    assert.match(await object(page, /^Secret.*default\/one/).textContent(), /not yet created/);

    await page.locator('#objects .revisions button', { hasText: 'changed by controller pass' }).first().click();
    assert.match(await page.textContent('.details h3'), /update Pass status/, 'a revision leads to its step');
    assert.match(await caption(page), /by controller pass at controller\/controller\.go:\d+/);
    assert.deepEqual(await page.locator('#objects .add').allTextContents(), ['+ status:', '+   phase: Valid']);
    assert.doesNotMatch(await yaml(page), /resourceVersion/);
    await settled(page);
    await shot(page, 'objects', { fullPage: true });
    await page.click('#unmask');
    assert.match(await yaml(page), /resourceVersion/);

    await object(page, 'ConfigMap').click();
    assert.match(await yaml(page), /untouched: "true"/, 'an object of the set-up that no step writes');
    assert.match(await page.textContent('#objects .revisions'), /created by test.*objects_test\.go:\d+before this timeline/);
  },

  async 'pins-an-object'({ open, settled }) {
    const page = await openRotation(open);
    await object(page, 'default/login').focus();
    await page.keyboard.press('Enter');
    assert.equal(await page.evaluate(() => document.activeElement.getAttribute('aria-pressed')), 'true', 'the object is pinned, and keeps the focus');
    await step(page, 'create Pass');
    assert.match(await caption(page), /^Secret default\/login/);
    assert.doesNotMatch(await yaml(page), /value 2/);

    await page.locator('#objects .revisions button').first().focus();
    await page.keyboard.press('Enter');
    assert.deepEqual(await page.locator('#objects :is(.add, .del)').allTextContents(), ['-   password: "(hidden)"', '+   password: "(hidden, value 2)"']);

    await page.selectOption('#kind', 'Pass');
    await settled(page);
    assert.equal(await page.locator('#objects .names button').count(), 1);
    assert.match(await caption(page), /^Pass default\/one/);
  },

  async 'objects-stay-text-and-accessible'({ open, settled, shot }) {
    for (const [name, options] of [['objects-dark', { scheme: 'dark' }], ['objects-narrow', { width: 390, height: 844 }]]) {
      const page = await openRotation(open, options);
      await object(page, /^Pass/).click();
      await page.locator('#objects .revisions button').nth(1).click();
      await settled(page);
      assert.match(await yaml(page), /<img src=x onerror=window\.broken=1>\\u001b\[2J\\u007f\\u202egnp/);
      await assertIntact(page);
      await assertFits(page);
      assert.deepEqual(await serious(page), []);
      await shot(page, name, { fullPage: true });
    }
  },

  async 'shows-objects-of-a-scenario'({ open }) {
    const page = await open('large');
    await object(page, 'default/migration').click();
    assert.match(await yaml(page), /\+ +"n": "5000"/);
    assert.match(await page.textContent('#objects .revisions'), /^\d{4} earlier revisions/);
    assert.ok(await page.locator('#objects .revisions > *').count() < 50);
    await object(page, /^Node/).first().click();
    assert.match(await caption(page), /exists at the start/);
  },

  async 'shows-where-runs-part'({ open, settled, shot }) {
    const page = await open('race');
    assert.match(await page.textContent('.parted h4'), /Where the runs part after \d+ identical steps/);
    const shared = /after (\d+)/.exec(await page.textContent('.parted h4'))[1];
    assert.deepEqual(await page.locator('.parted th').allTextContents(), ['With faults: the test fails', 'Without faults: the test passes']);
    assert.match(await page.textContent('.parted .expected .differs'), /controller: sees ADDED Secret default\/quay/);
    assert.equal(await page.getByText('Analysis and call stacks').count(), 0, 'the analysis would only repeat the effect');
    assert.deepEqual(await serious(page), []);
    await shot(page, 'parting-finding');

    await page.click('text=Compare with the run without faults');
    await page.waitForSelector('#parting');
    await settled(page);
    assert.match(await page.textContent('#parting h3'), new RegExp(`after ${shared} identical steps`), 'the comparison parts at the same step');
    assert.deepEqual(await page.locator('.endings summary').allTextContents(), ['ServiceAccount default/builder']);
    assert.match(await page.textContent('.endings .pair'), /with faults: created at .* by test at .*without faults: changed at .* by controller registry at .*accounts\.go:\d+/);
    assert.deepEqual(await page.locator('.endings .add').allTextContents(), ['+ imagePullSecrets:', '+ - name: quay']);
    assert.deepEqual(await serious(page), []);
    await shot(page, 'parting', { fullPage: true });
  },

  async 'says-what-is-left-out'({ open, shot }) {
    const page = await open('cut');
    assert.match(await page.textContent('#cut'), /leaves out \d+ steps in the middle of the run/);
    await object(page, 'ConfigMap').click();
    assert.match(await yaml(page), /\+ +count: "149".*more characters/);
    await shot(page, 'left-out');
  },
};
