const root = document.documentElement;
const dark = matchMedia('(prefers-color-scheme: dark)');
const theme = (name) => { root.dataset.theme = name; };
theme(dark.matches ? 'dark' : 'light');
dark.addEventListener('change', () => theme(dark.matches ? 'dark' : 'light'));
byID('theme').addEventListener('click', () => theme(root.dataset.theme === 'dark' ? 'light' : 'dark'));

const viewer = new Viewer();
const matrix = new MatrixFilter(() => {
  if (parseHash(location.hash).anchor) viewer.updateURL();
  else viewer.replaceHash(`#${formatQuery(matrix.query())}`);
});
byID('skip')?.addEventListener('click', () => {
  byID('viewer').scrollIntoView({ block: 'start' });
  byID('viewer-title')?.focus({ preventScroll: true });
});

// openFromURL shows the run that the URL names, or else the default run.
async function openFromURL(first) {
  if (searchPage && showOverview(first)) return;
  const to = parseHash(location.hash), isComparing = document.activeElement?.id === 'compare';
  matrix.restore(to.asked);
  if (first || !to.anchor) showFeatured(!to.anchor);
  // After Back or Forward, the browser restores the position. That is right only if the page above it is as it was.
  const hasCards = byID('featured')?.hidden === false, isRestored = !first && !searchPage && history.state?.hasCards === hasCards;
  history.replaceState({ hasCards }, '');
  await viewer.open(to, usualRun());
  if (to.anchor && !first) byID(isComparing && byID('compare') ? 'compare' : 'viewer-title').focus({ preventScroll: true });
  if (to.anchor && !isRestored && !isComparing) byID('viewer').scrollIntoView({ block: 'start' });
  if (!to.anchor && first && matrix.query().length) byID('matrix').scrollIntoView({ block: 'start' });
  document.body.dataset.ready = location.hash || '#';
}

// usualRun returns the default run: the first unexpected one, else the first featured bug, else the first that failed.
function usualRun() {
  const featured = document.querySelector('#featured .preview')?.hash;
  const tests = [(r) => r.surprise, (r) => `#${r.anchor}` === featured, (r) => r.verdict !== 'green'];
  return tests.map((test) => pack.runs.findIndex(test)).find((index) => index >= 0) ?? 0;
}

loadIndex().then(() => {
  addEventListener('hashchange', () => openFromURL(false));
  if (pack.runs.length || searchPage) { openFromURL(true); drawPreviews('.preview:not(#featured *)', preview); }
});

// The page of `vmreplay watch` polls for a newer version while it is open.
if (document.body.dataset.live) {
  (async () => {
    for (;;) {
      try {
        const answer = await fetch(document.body.dataset.live, { cache: 'no-store' });
        if (answer.status === 205) { viewer.updateURL(); location.reload(); return; }
        if (!answer.ok) throw new Error(String(answer.status));
      } catch { await new Promise((done) => setTimeout(done, 1000)); }
    }
  })();
}
