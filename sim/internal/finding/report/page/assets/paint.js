// A lane contains bars (watch events in flight, reconcile attempts), marks (instants) and curves (a
// key's back-off). They are sorted by position, so that a search finds the visible ones.
const LANE = 22, ROW = 12, HEAD = 22;

function laneName(lane) {
  switch (lane.sort) {
    case 'store': return lane.name;
    case 'informer': return `watch ${lane.name}`;
    case 'queue': return `queue ${lane.name}`;
    case 'log': return 'logs';
  }
  if (lane.name) return `requests of ${lane.name}`;
  return lane.process === pack.user ? 'scenario' : 'requests';
}

function groupName(lane) {
  if (lane.process === '') return 'API server: writes';
  return lane.process === pack.user ? '' : lane.process;
}

// arrange returns the non-empty lanes with their bars, marks and curves.
function arrange(record, scale, filter) {
  const lanes = record.lanes.map((lane, index) => ({ index, lane, bars: [], marks: [], attempts: [], curves: [], rows: 1 }));
  for (const s of record.steps) {
    const u = scale.step(s.i);
    for (const c of s.changes || []) {
      if (filter.change(c)) lanes[c.lane].marks.push({ u, sort: 'step', index: s.i, shape: 'square', cls: `store ${c.type}`, title: `${c.type} ${c.kind} ${c.key}, rv ${c.version}` });
    }
    if (!filter.step(s)) continue;
    const sort = stepSort(s);
    if (sort === 'deliver') lanes[s.lane].bars.push({ u: s.from >= 0 ? scale.step(s.from) : scale.time(s.raised), to: u, cls: s.held ? 'held' : '', index: s.i });
    lanes[s.lane].marks.push({ u, sort: 'step', index: s.i, shape: SHAPES[sort], cls: `${sort}${s.failed ? ' failed' : ''}${s.missed ? ' missed' : ''}`, title: stepLine(s), bolt: s.fault });
  }
  // The queues of fakes record only their failures, which are drawn as ticks.
  const worked = new Set(record.attempts.map((a) => a.lane));
  record.notes.forEach((n, index) => {
    const queue = n.source !== 'log' && n.source !== 'process';
    if (queue && (n.op !== 'add-rate-limited' || worked.has(n.lane)) || !filter.note(n)) return;
    lanes[n.lane].marks.push({ u: scale.between(n.after, n.at), sort: 'note', index, shape: 'tick', cls: `log ${queue ? 'warning' : n.op}`, title: noteLine(n) });
  });
  for (const a of record.attempts) if (filter.attempt(a)) lanes[a.lane].attempts.push(attemptBar(record, scale, a));
  for (const l of lanes) {
    stack(l);
    curves(record, l);
    l.tall = l.curves.length > 0 || record.keys.some((k) => k.lane === l.index && k.missed);
    l.bar = l.tall ? 40 : 6; // the vertical offset of the attempts; the curve is above them
    l.height = LANE + (l.tall ? 36 : 0) + (l.rows - 1) * ROW;
    // A bar starts before its mark, so the visible bars are found by where they end.
    for (const part of [l.marks, l.attempts]) part.sort((x, y) => x.u - y.u);
  }
  const groups = [[pack.user], record.operators, [''], [record.culprit]]; // the API server has no process name
  const rank = (l) => [...groups, [l.lane.process]].findIndex((group) => group.includes(l.lane.process));
  return lanes.filter((l) => l.marks.length || l.attempts.length).sort((a, b) => rank(a) - rank(b));
}

const SHAPES = { read: 'circle', write: 'diamond', call: 'triangle', move: 'square', user: 'diamond', deliver: 'circle' };

function attemptBar(record, scale, a) {
  const u = scale.between(a.firstStep, a.from);
  const to = Math.max(u, a.result === 'running' ? scale.last : scale.between(a.lastStep, a.to));
  return { u, to, index: a.i, key: a.key, cls: a.result, delay: a.delay || 0, cap: a.cap || 0, row: 0,
    title: `${a.k.name}, attempt ${a.number}: ${RESULTS[a.result]}${a.delay ? `, ${span(a.delay)} of back-off before` : ''}` };
}

const RESULTS = {
  done: 'done', finished: 'done', retry: 'requeued with back-off', later: 'requeued after a delay',
  again: 'enqueued again while it was running', running: 'still running when the run ended', dropped: 'done, and never enqueued again',
};

// stack assigns overlapping attempts of different workers to separate rows.
function stack(l) {
  const ends = [];
  for (const a of l.attempts) {
    let row = ends.findIndex((end) => end <= a.u);
    if (row < 0) row = ends.length < 4 ? ends.length : 3;
    ends[row] = a.to;
    a.row = row;
  }
  l.rows = Math.max(1, ends.length);
}

// curves plots each key's back-off over its attempts, on a logarithmic scale from zero to the cap.
function curves(record, l) {
  const open = new Map();
  for (const a of l.attempts) {
    if (!a.delay) { open.delete(a.key); continue; }
    if (!open.has(a.key)) {
      const before = l.attempts.filter((x) => x.key === a.key && x.u < a.u).pop();
      open.set(a.key, { points: before ? [[before.to, 0]] : [], cap: a.cap, key: a.key });
      l.curves.push(open.get(a.key));
    }
    const high = a.cap ? Math.log10(1 + a.delay / 1000) / Math.log10(1 + a.cap / 1000) : Math.min(1, Math.log10(1 + a.delay / 1000) / 6);
    open.get(a.key).points.push([a.u, high]);
  }
}

// shape draws one mark centred on a point.
function shape(kind, x, y, r, attributes) {
  switch (kind) {
    case 'square': return svg('rect', { x: x - r + 0.5, y: y - r + 0.5, width: 2 * r - 1, height: 2 * r - 1, ...attributes });
    case 'diamond': return svg('path', { d: `M${x} ${y - r - 1}L${x + r + 1} ${y}L${x} ${y + r + 1}L${x - r - 1} ${y}Z`, ...attributes });
    case 'triangle': return svg('path', { d: `M${x} ${y - r}L${x + r} ${y + r - 1}L${x - r} ${y + r - 1}Z`, ...attributes });
    case 'tick': return svg('rect', { x: x - 1.5, y: y - 6, width: 3, height: 12, ...attributes });
    case 'bolt': return svg('path', { d: `M${x + 1} ${y - 7}L${x - 4} ${y + 1}H${x}L${x - 1} ${y + 7}L${x + 4} ${y - 1}H${x}Z`, ...attributes });
  }
  return svg('circle', { cx: x, cy: y, r, ...attributes });
}

// severity ranks a mark by severity. Where marks overlap, the most severe is drawn.
function severity(cls) {
  if (cls.includes('missed')) return 4;
  if (cls.includes('failed') || cls.includes('error') || cls.includes('panic')) return 3;
  return cls.includes('write') || cls.includes('warning') || cls.includes('call') ? 2 : 1;
}
