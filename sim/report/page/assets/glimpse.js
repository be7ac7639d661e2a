// A glimpse is the picture beside what is wrong: the lanes of the process that it happened
// to, around the moment that decided it.
const GLIMPSES = 6; // more of them would make the page slow to open, and nobody looks

function glimpses() {
  for (const link of [...document.querySelectorAll('.glimpse')].slice(0, GLIMPSES)) {
    load(readAddress(link.hash).run).then((run) => run.record && link.append(glimpse(run)));
  }
}

function glimpse(run) {
  const r = run.record, telling = tellingSteps(r);
  const process = telling.length ? r.steps[telling[0]].process : '';
  const state = { process: process === pack.user ? '' : process, logs: false };
  const chart = new Chart('', r, { run: run.anchor, mode: 'compact', arrows: false, filter: makeFilter(state), select() {} });
  chart.surface.removeAttribute('tabindex'); // the link around it is what can be reached
  chart.surface.removeAttribute('role');
  chart.surface.removeAttribute('aria-label');
  if (telling.length) {
    const written = telling.map((i) => r.steps[i].from).filter((i) => i >= 0); // long before, if news of it was late
    const places = [...telling, ...written].map((i) => chart.scale.step(i));
    chart.show(Math.min(...places) - 12, Math.max(...places) + 12);
  }
  return chart.root;
}

// tellingSteps are the steps that had a fault, and those that should have woken somebody. Of a hot
// loop they are its last turns.
function tellingSteps(r) {
  if (r.checks.some((c) => !c.ok && c.name === 'hot-loop')) return r.steps.slice(-1).map((s) => s.i);
  const faulty = r.steps.filter((s) => s.fault).map((s) => s.i);
  return faulty.length ? faulty : r.keys.flatMap((k) => k.missed || []).slice(0, 1);
}
