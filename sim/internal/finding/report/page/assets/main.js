const root = document.documentElement;
const dark = matchMedia('(prefers-color-scheme: dark)');
const theme = (name) => { root.dataset.theme = name; };
theme(dark.matches ? 'dark' : 'light');
dark.addEventListener('change', () => theme(dark.matches ? 'dark' : 'light'));
byID('theme').addEventListener('click', () => theme(root.dataset.theme === 'dark' ? 'light' : 'dark'));

const viewer = new Viewer();
byID('skip')?.addEventListener('click', () => {
  byID('viewer').scrollIntoView({ block: 'start' });
  byID('viewer-title')?.focus({ preventScroll: true });
});

// The page of `vmreplay watch` reloads itself, so the viewer's settings are kept in sessionStorage.
const STORAGE_KEY = 'vmreplay-shown';
if (document.body.dataset.live) Object.assign(viewer.state, JSON.parse(sessionStorage.getItem(STORAGE_KEY) || '{}'));

// openFromURL shows the run that the URL names, or else the default run.
function openFromURL(first) {
  if (searchPage && showOverview(first)) return;
  const to = parseHash(location.hash);
  showFeatured(!to);
  const lost = to && to.run < 0 ? to.anchor : '';
  viewer.open(to && !lost ? to : { run: worst(), other: -1, filter: {} }, lost).then(() => {
    if (to && !first) byID('viewer-title').focus({ preventScroll: true });
    if (to) byID('viewer').scrollIntoView({ block: 'start' });
    document.body.dataset.ready = location.hash || '#';
  });
}

// worst returns the default run: the first unexpected one, else the first that failed.
function worst() {
  const by = (test) => pack.runs.findIndex(test);
  const surprise = by((r) => r.surprise), red = by((r) => r.verdict !== 'green');
  return surprise >= 0 ? surprise : Math.max(0, red);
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
        if (answer.status === 205) { viewer.updateURL(); sessionStorage.setItem(STORAGE_KEY, JSON.stringify(viewer.state)); location.reload(); return; }
        if (!answer.ok) throw new Error(String(answer.status));
      } catch { await new Promise((done) => setTimeout(done, 1000)); }
    }
  })();
}
