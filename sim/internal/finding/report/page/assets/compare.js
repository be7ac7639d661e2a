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
// same scenario, else the scenario, as for a finding and the scenario that it came from. The variant
// of a suite's finding is an ID or the suite's arguments, which says less than that it has the faults.
function distinctName(run, other) {
  if (run.scenario !== other.scenario) return run.scenario;
  const isOfSuite = run.operators?.[0] === 'test';
  return isOfSuite && run.schedule && !other.schedule ? 'with faults' : run.variant;
}

// parting returns the panel that describes the first difference between two runs, and the
// objects that end differently. masks is the Details panel, which knows the fields to leave out.
function parting(a, b, part, masks) {
  if (part < 0) return el('p', { class: 'soft', id: 'parting' }, 'The two runs are identical.');
  const side = (run, other) => {
    const s = run.record.steps[part];
    return el('div', {}, el('b', {}, distinctName(run, other)), ': ', s ? `${instant(s.at)} ${s.process}: ${stepLine(s)}` : 'the run has no more steps');
  };
  return el('div', { class: 'panel', id: 'parting' }, el('h3', {}, `First difference: after ${counted(part, 'identical step')}`), el('div', { class: 'pair' }, side(a, b), side(b, a)), endings(a, b, masks));
}

const MAX_ENDINGS = 20;

// differentEndings compares the last revision of each object that a step of either run writes. It
// looks past deletions, because only a test that passes gets to its clean-up.
function differentEndings(a, b, masks) {
  const logs = [objectLog(a.record), objectLog(b.record)];
  const written = new Set(logs.flatMap((log) => log.writes.filter((w) => w.step !== undefined).map((w) => w.object.id)));
  const all = [...written].map((id) => {
    const objects = logs.map((log) => log.byID.get(id));
    const writes = objects.map((o) => o?.writes.findLast((w) => w.after >= 0));
    const lines = [a, b].map((run, i) => masks.lines(run.record, writes[i]?.after ?? -1));
    const deleted = objects.map((o) => o?.writes.at(-1).after < 0);
    return { name: objects.find(Boolean).name, writes, lines, deleted, differs: lines[0].join('\n') !== lines[1].join('\n') };
  });
  return [...all.filter((x) => x.differs), ...all.filter((x) => !x.differs && x.deleted[0] !== x.deleted[1])];
}

function endings(a, b, masks) {
  const all = differentEndings(a, b, masks), names = [distinctName(a, b), distinctName(b, a)];
  // A diff draws added lines in green, so they are those of the run that passes.
  const added = b.verdict === 'green' && a.verdict !== 'green' ? 1 : 0;
  if (!all.length) return el('p', { class: 'soft endings' }, 'The objects that the runs write end alike.');
  const side = (x, i) => el('div', {}, el('b', {}, `${i === added ? '+' : '-'} ${names[i]}`), ': ', x.writes[i] ? writeLine(x.writes[i]) : 'never exists', x.deleted[i] ? ', and deleted later' : '');
  const entry = (x, i) => el('details', { open: i === 0 }, el('summary', {}, x.name), el('div', { class: 'pair' }, side(x, 0), side(x, 1)),
    x.differs ? el('div', { class: 'yaml mono', tabindex: 0, role: 'region', 'aria-label': `Last revisions of ${x.name}` }, diffRows(bounded(shown(diffLines(x.lines[1 - added], x.lines[added]))))) : null);
  const more = all.length - MAX_ENDINGS;
  return el('div', { class: 'endings' }, el('h4', {}, `${counted(all.length, 'object')} with different endings`), all.slice(0, MAX_ENDINGS).map(entry), more > 0 ? el('p', { class: 'soft' }, `and ${more} more`) : null);
}
