// A preview is the small timeline on a failure's card. It shows the lanes of the affected process
// around the steps that caused the failure.
const MAX_PREVIEWS = 6; // more would make the page slow to open

function drawPreviews() {
  for (const link of [...document.querySelectorAll('.preview')].slice(0, MAX_PREVIEWS)) {
    load(parseHash(link.hash).run).then((run) => run.record && link.append(preview(run)));
  }
}

function preview(run) {
  const r = run.record, decisive = decisiveSteps(r);
  const process = decisive.length ? r.steps[decisive[0]].process : '';
  const state = { process: process === pack.user ? '' : process, logs: false };
  const chart = new Chart('', r, { run: run.anchor, mode: 'compact', arrows: false, filter: makeFilter(state), select() {} });
  chart.surface.removeAttribute('tabindex'); // only the enclosing link takes focus
  chart.surface.removeAttribute('role');
  chart.surface.removeAttribute('aria-label');
  if (decisive.length) {
    const written = decisive.map((i) => r.steps[i].from).filter((i) => i >= 0); // the write can be much earlier if its event was delayed
    const places = [...decisive, ...written].map((i) => chart.scale.step(i));
    chart.show(Math.min(...places) - 12, Math.max(...places) + 12);
  }
  return chart.root;
}

// decisiveSteps returns the steps with an injected fault, or else the first event that should have
// enqueued a dropped key. For a hot loop it returns the last step.
function decisiveSteps(r) {
  if (r.checks.some((c) => !c.ok && c.name === 'hot-loop')) return r.steps.slice(-1).map((s) => s.i);
  const faulty = r.steps.filter((s) => s.fault).map((s) => s.i);
  return faulty.length ? faulty : r.keys.flatMap((k) => k.missed || []).slice(0, 1);
}
