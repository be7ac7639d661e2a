// Compares two runs of one scenario, which are identical up to some step.

// firstDifference returns the index of the first step at which two runs differ, or -1.
function firstDifference(a, b) {
  const line = (s) => s && JSON.stringify([s.at, pointName(s), s.outcome, s.version]);
  for (let i = 0; i < Math.max(a.steps.length, b.steps.length); i++) {
    if (line(a.steps[i]) !== line(b.steps[i])) return i;
  }
  return -1;
}

// align gives both charts the same range around their first difference.
function align(charts, part) {
  if (part < 0) { charts.forEach((c) => c.fit()); return; }
  const center = charts.map((c) => partPlace(c, part));
  const before = Math.max(...center) * 1.02 + 1, after = Math.max(...charts.map((c, i) => c.scale.last - center[i])) * 1.02 + 1;
  charts.forEach((c, i) => c.show(center[i] - before, center[i] + after, true));
}

function partPlace(chart, part) { return part < chart.record.steps.length ? chart.scale.step(part) : chart.scale.last; }

// follow applies one chart's pan or zoom to the others, keeping their first difference aligned.
function follow(moved, others, part) {
  for (const c of others) {
    if (c === moved) continue;
    const by = part < 0 ? 0 : partPlace(c, part) - partPlace(moved, part);
    c.show(moved.from + by, moved.to + by, true);
  }
}

// distinctName returns the name that distinguishes a run from another: the variant if both have the
// same scenario, else the scenario, as for a finding and the scenario that it came from.
function distinctName(run, other) { return run.scenario === other.scenario ? run.variant : run.scenario; }

// parting returns the panel that describes the first difference between two runs.
function parting(a, b, part) {
  if (part < 0) return el('p', { class: 'soft', id: 'parting' }, 'The two runs are identical.');
  const side = (run, other) => {
    const s = run.record.steps[part];
    return el('div', {}, el('b', {}, distinctName(run, other)), ': ', s ? `${instant(s.at)} ${s.process}: ${stepLine(s)}` : 'the run has no more steps');
  };
  return el('div', { class: 'panel', id: 'parting' }, el('h3', {}, `First difference: after ${part} identical ${part === 1 ? 'step' : 'steps'}`), el('div', { class: 'pair' }, side(a, b), side(b, a)));
}
