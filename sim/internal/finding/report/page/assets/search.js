// The page of a search shows either its overview or the timeline of one run. The URL fragment of a
// run contains a slash; every other one names a part of the overview, such as #finding-3f9a12c4 or
// #source-2-L77.
const searchPage = Boolean(byID('overview'));

// showOverview shows the part of the overview that the URL names. It reports false if the URL names
// a run, which the caller then opens.
function showOverview(first) {
  const name = location.hash.slice(1), isRun = name.includes('/') && pack.runs.length > 0;
  byID('overview').hidden = isRun;
  byID('back').hidden = !isRun;
  document.querySelector('main').classList.toggle('search', !isRun);
  if (isRun) { linkBack(parseHash(location.hash).anchor); return false; }
  viewer.close();
  const [, id, line] = /^(.*?)(?:-L(\d+))?$/.exec(name);
  const part = id && byID(id);
  byID('gone')?.remove();
  if (!part && id.startsWith('finding-')) byID('findings').prepend(el('p', { class: 'warn', id: 'gone' }, `This report has no finding ${id.slice('finding-'.length)}.`));
  if (part instanceof HTMLDetailsElement) {
    part.open = true;
    if (!first) part.querySelector('summary').focus({ preventScroll: true });
  }
  if (part) part.scrollIntoView({ block: 'start' });
  Promise.resolve(part && line && markSourceLine(part, Number(line))).then(() => { document.body.dataset.ready = location.hash || '#'; });
  return true;
}

// linkBack points the link above a timeline at the entry that leads to that run.
function linkBack(anchor) {
  const from = [...byID('overview').querySelectorAll('a')].find((a) => a.hash === `#${anchor}`)?.closest('details');
  const link = byID('back').firstElementChild, isFinding = from?.classList.contains('finding');
  link.hash = from?.id || 'findings';
  link.textContent = isFinding ? `← Back to the finding: ${from.querySelector('h3').textContent}` : '← Back to the overview';
}

// copyFinding copies a finding's Markdown. Browsers deny the clipboard to some pages, such as the
// sandboxed ones of a CI system. The text is then shown and selected instead.
async function copyFinding(button) {
  const finding = button.closest('.finding'), text = finding.querySelector('.markdown');
  let copied = true;
  try {
    await navigator.clipboard.writeText(text.value);
  } catch {
    text.hidden = false;
    text.select();
    copied = document.execCommand('copy');
    text.hidden = copied;
    (copied ? button : text).focus();
  }
  finding.querySelector('.copied').textContent = copied ? 'Copied as Markdown.' : 'The browser denies the clipboard. Copy the selected text.';
}

for (const button of document.querySelectorAll('.copy')) button.addEventListener('click', () => copyFinding(button));
