// A preview is the small timeline on a failure's card. It shows the lanes of the affected process
// around the steps that caused the failure.
const MAX_PREVIEWS = 6; // more would make the page slow to open

// showFeatured shows or hides the cards of the featured bugs. They introduce the page, so a page that opens on a run skips them.
// They stay once they are shown, because the positions in the browser's history would otherwise be wrong.
function showFeatured(isShown) {
  const section = byID('featured');
  if (!section) return;
  section.hidden = !isShown;
  if (!isShown || section.dataset.drawn) return;
  section.dataset.drawn = 'true';
  drawPreviews('#featured .preview', wholeRun);
  section.append(legend());
}

function drawPreviews(selector, draw) {
  for (const link of [...document.querySelectorAll(selector)].slice(0, MAX_PREVIEWS)) {
    load(parseHash(link.hash).run).then((run) => run.record && link.append(draw(run)));
  }
}

function preview(run) {
  const r = run.record, decisive = decisiveSteps(r);
  const process = decisive.length ? r.steps[decisive[0]].process : '';
  const state = { process: process === pack.user ? '' : process, logs: false };
  const chart = stillChart(run, makeFilter(state));
  if (decisive.length) {
    const written = decisive.map((i) => r.steps[i].from).filter((i) => i >= 0); // the write can be much earlier if its event was delayed
    const places = [...decisive, ...written].map((i) => chart.scale.step(i));
    chart.show(Math.min(...places) - 12, Math.max(...places) + 12);
  }
  return chart.root;
}

// wholeRun draws a featured bug from its start to the failed check. To stay small, it has only the scenario's events and the
// lanes of the process at fault, with the watches of the kinds that those events write. Of the API server's writes, it has
// those of the kind in which the runs part, or else all.
function wholeRun(run) {
  const r = run.record, process = r.parting?.process ?? r.steps[decisiveSteps(r)[0]]?.process;
  const watched = new Set(r.steps.filter((s) => s.process === pack.user || s.missed || s.i === r.parting?.event).map((s) => s.kind));
  const isTelling = (s) => s.verb !== 'deliver' || watched.has(s.kind);
  return stillChart(run, {
    any: true,
    change: (c) => !r.parting || c.kind === r.parting.kind,
    step: (s) => s.process === pack.user || (s.process === process && isTelling(s)),
    note: () => false,
    attempt: (a) => a.k.process === process,
  }, { captions: true }).root;
}

// stillChart returns a chart that takes no input.
function stillChart(run, filter, options = {}) {
  const chart = new Chart('', run.record, { run: run.anchor, mode: 'compact', arrows: false, filter, select() {}, ...options });
  chart.surface.removeAttribute('tabindex'); // only the enclosing link takes focus
  chart.surface.removeAttribute('role');
  chart.surface.removeAttribute('aria-label');
  return chart;
}

// decisiveSteps returns the steps with an injected fault, or else the first event that should have
// enqueued a dropped key. For a hot loop it returns the last step.
function decisiveSteps(r) {
  if (r.checks.some((c) => !c.ok && c.name === 'hot-loop')) return r.steps.slice(-1).map((s) => s.i);
  const faulty = r.steps.filter((s) => s.fault).map((s) => s.i);
  return faulty.length ? faulty : r.keys.flatMap((k) => k.missed || []).slice(0, 1);
}
