// The browser checks of the page of a search. They receive the same functions as those of checks.mjs.
// The pages are "found" (explore, with a late watch event), "tried" (try, with markup in the comments
// of the operator's source) and "differs" (explore, with markup in the name and a field of an object).
import assert from 'node:assert/strict';
import { assertFits, assertIntact, serious } from './asserts.mjs';
import { ready } from './browser.mjs';

const MARKUP = '</textarea></script><img src=x onerror=window.broken=1>';
const DESKTOP = { width: 1400, height: 900 }, PHONE = { width: 390, height: 844 };


// press activates an element with the keyboard.
async function press(locator) {
  await locator.focus();
  await locator.press('Enter');
}

// expand opens every entry and source file, and waits until the files are drawn.
async function expand(page) {
  await page.evaluate(() => document.querySelectorAll('#overview details').forEach((d) => { d.open = true; }));
  await page.waitForFunction(() => [...document.querySelectorAll('.source .code')].every((box) => box.firstChild));
}

// pasted returns the text on the clipboard. A page from a file may not read it, but its user may paste.
async function pasted(page) {
  await page.evaluate(() => document.body.append(Object.assign(document.createElement('textarea'), { id: 'pasted' })));
  await page.press('#pasted', 'ControlOrMeta+v');
  const text = await page.inputValue('#pasted');
  await page.evaluate(() => document.getElementById('pasted').remove());
  return text;
}

// fitAndAreAccessible returns a check of some pages, each given by its name and the options to open it with.
const fitAndAreAccessible = (...pages) => async ({ open, shot }) => {
  for (const [name, options] of pages) {
    const page = await open(name, options);
    await page.evaluate(() => document.querySelectorAll('.source:not(:last-child)').forEach((d) => d.remove())); // axe-core is slow on long files
    await expand(page);
    await assertFits(page);
    assert.deepEqual(await serious(page), [], name);
    await shot(page, `${name}-${options.width}`, { fullPage: true });
  }
};

export const nightlySearchChecks = { 'wide-search-fits-and-is-accessible': fitAndAreAccessible(['tried', DESKTOP]) };

export const searchChecks = {
  async 'opens-on-the-findings'({ open, shot }) {
    const page = await open('tried', DESKTOP);
    assert.match(await page.textContent('.sum'), /^1 new finding/);
    assert.equal(await page.locator('.finding').count(), 1, 'one entry for the one mistake');
    assert.equal(await page.locator('.wrong, .matrix, #viewer:visible').count(), 0);
    assert.deepEqual((await page.locator('.finding dt').allTextContents()).filter((t) => t !== 'Note'), ['Trigger', 'Effect', 'Cause', 'Replay', 'Debug']);
    assert.match(await page.textContent('.excerpt .file'), /^cmd\/\w+\.go:\d+/);
    assert.equal(await page.locator('.excerpt .marked').count(), 1);
    assert.deepEqual((await page.locator('.heads b').allTextContents()).slice(0, 2), ['operator', 'API server']);
    assert.match(await page.textContent('.sequence .faulty'), /ADDED ConfigMap .*fault: comes \S+ late/s);
    assert.match(await page.textContent('.sequence .failure'), /no-more-than-needed/);
    assert.match(await page.textContent('.finding .keys'), /request of the operator.*injected fault/);
    const diagram = await page.locator('.sequence').boundingBox();
    assert.ok(diagram.y + diagram.height < DESKTOP.height, 'the whole diagram is visible without scrolling');
    await shot(page, 'finding');
    const gone = await open('tried', { hash: '#finding-00000000' });
    assert.match(await gone.textContent('#gone'), /no finding 00000000/);
  },

  async 'leads-to-the-timeline'({ open, settled, shot }) {
    const page = await open('found', DESKTOP);
    const first = page.locator('.finding').first();
    if (await first.getAttribute('open') === null) await press(first.locator('summary').first());
    assert.match(await first.locator('.sequence').textContent(), /should have enqueued default\/migration/);
    await press(first.locator('.sequence .faulty .at').first());
    await ready(page);
    await settled(page);
    assert.match(await page.textContent('.details'), /deliver Pod .*late/s, 'the step is selected');
    assert.equal(await page.locator('.chart svg text.head').first().textContent(), 'kube-ovn-controller');
    const box = await page.locator('.details h3').first().boundingBox();
    assert.ok(box.y > 0 && box.y < 800, `the details are next to the timeline, not at y = ${box.y}`);
    await shot(page, 'found-details');
    await page.selectOption('#compare', { label: 'live-migration (green)' });
    await page.waitForSelector('#parting');
    assert.match(await page.textContent('#parting'), /live-migration: .*sees ADDED Pod/, 'compared with the original scenario');
    await press(page.locator('#back a'));
    await ready(page);
    assert.equal(await page.evaluate(() => document.activeElement.parentElement.id), await first.getAttribute('id'), 'the focus is back on the finding');
    assert.ok(await page.locator('#viewer').isHidden());
  },

  async 'shows-expected-and-found'({ open, shot }) {
    const page = await open('differs', DESKTOP);
    assert.equal((await page.textContent('.compared tbody th')).trim(), 'ClusterRole <img src=x onerror=window.broken=1> metadata.annotations.note');
    assert.equal(await page.textContent('.expected .differs'), 'harmless');
    assert.equal(await page.textContent('.found .differs'), MARKUP);
    assert.match(await page.textContent('.sequence .action'), /ClusterRole <img src=x/);
    await expand(page);
    await assertIntact(page);
    await shot(page, 'expected-and-found');
  },

  async 'copies-an-issue'({ open }) {
    const page = await open('tried');
    const markdown = await page.inputValue('.markdown');
    assert.match(markdown, /^### .*\*\*Trigger:\*\*.*vmreplay /s);
    await press(page.locator('.copy'));
    await page.getByText('Copied as Markdown.').waitFor();
    assert.equal(await pasted(page), markdown);

    const denied = await open('differs');
    await denied.evaluate(() => { navigator.clipboard.writeText = () => Promise.reject(new Error('denied')); });
    await press(denied.locator('.copy'));
    await denied.getByText('Copied as Markdown.').waitFor();
    assert.equal(await pasted(denied), await denied.inputValue('.markdown'), 'without the Clipboard API');
    await denied.evaluate(() => { document.execCommand = () => false; });
    await press(denied.locator('.copy'));
    await denied.getByText('Copy the selected text.').waitFor();
    assert.ok(await denied.locator('.markdown:focus').isVisible(), 'without any clipboard');
  },

  async 'shows-covered-source'({ open, shot }) {
    const page = await open('tried', DESKTOP);
    const link = page.locator('#blockers a').first(), [, file, line] = /^(.*):(\d+)$/.exec(await link.textContent());
    await press(link);
    await ready(page);
    assert.equal(await page.textContent('.source[open] summary code'), file);
    assert.match(await page.textContent('.source[open] .marked .n'), new RegExp(`\\b${line}$`));
    await shot(page, 'coverage');
    await expand(page);
    const lineOf = (text) => page.locator('.source .line', { hasText: text });
    assert.equal(await lineOf('w, parts, ok := o.see(key)').locator('.ran').count(), 1);
    assert.equal(await lineOf('no event will announce').locator('.missed').count(), 1, 'the code of another mistake');
    assert.ok((await page.textContent('.excerpt')).includes(MARKUP) && (await lineOf(MARKUP).count()) > 0, 'the comments are text');
    await assertIntact(page);
  },

  'search-fits-and-is-accessible': fitAndAreAccessible(['tried', { ...PHONE, scheme: 'dark' }], ['differs', PHONE]),
};
