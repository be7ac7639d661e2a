// The page's index lists the runs. The records of each scenario's runs are embedded as one
// compressed bundle, which is unpacked when one of those runs is opened.
const pack = { runs: [], user: '', bundle: null, opened: -1 };

// unpack decodes the compressed JSON in an element.
async function unpack(node) {
  const packed = Uint8Array.from(atob(node.textContent.replace(/-/g, '+').replace(/_/g, '/')), (c) => c.charCodeAt(0));
  const stream = new Blob([packed]).stream().pipeThrough(new DecompressionStream('gzip'));
  return new Response(stream).json();
}

async function loadIndex() {
  Object.assign(pack, await unpack(byID('index')));
}

async function load(index) {
  const run = pack.runs[index];
  if (run.record || run.bundle < 0) return run;
  const bundle = await openBundle(run.bundle);
  if (run.record) return run; // a card and the viewer may load the same run at once
  const own = bundle.runs[run.index];
  const record = { end: own.end, lanes: bundle.lanes, blobs: bundle.blobs, operators: run.operators || [], objects: own.objects || {} };
  for (const [name, pairs] of Object.entries(own.lists)) record[name] = rows(bundle.lists[name], pairs);
  run.record = prepare(record);
  record.parting = locateParting(run, record);
  record.culprit = [run, ...otherRuns(run)].find((x) => x.mark)?.mark.process; // all variants have their lanes in one order
  return run;
}

// otherRuns returns the runs that a run can be compared with.
function otherRuns(run) { return pack.runs.filter((x) => !x.test && x.path === run.path && x !== run); }

// openBundle unpacks a bundle. It caches the last one, because the next run to be opened is usually
// another variant of the same scenario.
async function openBundle(number) {
  if (pack.opened !== number) {
    pack.bundle = unpack(byID(`bundle-${number}`));
    pack.opened = number;
  }
  return pack.bundle;
}

// rows rebuilds one of a run's lists from its bundle. It copies the rows, because prepare modifies
// them.
function rows(pool, pairs) {
  const out = [];
  let next = 0;
  for (let p = 0; p < pairs.length; p += 2) {
    next += pairs[p];
    for (let i = 0; i < pairs[p + 1]; i++) out.push({ ...pool[next++] });
  }
  return out;
}

// prepare precomputes the indices and cross-references that drawing needs.
function prepare(r) {
  const seen = new Map(); // the last revision of each object in each cache
  r.steps.forEach((s, i) => {
    s.i = i; s.out = []; s.wakes = []; s.from = -1; s.previous = -1;
    if (s.verb !== 'deliver' || s.state < 0) return;
    const cache = JSON.stringify([s.process, s.kind, s.object]);
    s.previous = seen.get(cache) ?? -1;
    seen.set(cache, s.state);
  });
  for (const l of r.links) {
    if (l.sort === 'write') { r.steps[l.from].out.push(l.to); r.steps[l.to].from = l.from; }
    if (l.sort === 'wake') r.steps[l.from].wakes.push(l.to);
  }
  r.attempts.forEach((a, i) => { a.i = i; a.k = r.keys[a.key]; a.lane = a.k.lane; });
  for (const k of r.keys) for (const i of k.missed || []) (r.steps[i].missed ||= []).push(k);
  r.items = items(r);
  return r;
}

// items returns the steps and notes in chronological order.
function items(r) {
  const all = [];
  let note = 0;
  const notesUntil = (steps) => {
    for (; note < r.notes.length && r.notes[note].after <= steps; note++) {
      all.push({ sort: 'note', index: note, at: r.notes[note].at, lane: r.notes[note].lane, step: r.notes[note].after });
    }
  };
  for (const s of r.steps) {
    notesUntil(s.i);
    all.push({ sort: 'step', index: s.i, at: s.at, lane: s.lane, step: s.i });
  }
  notesUntil(r.steps.length);
  all.forEach((item, i) => { item.i = i; });
  r.stepItem = all.filter((x) => x.sort === 'step');
  r.noteItem = all.filter((x) => x.sort === 'note');
  return all;
}

// pointName returns the name of a step's decision point, as it is written in a schedule.
function pointName(s) { return s.name || `${s.process}: ${[s.verb, s.kind, s.object, s.detail].filter(Boolean).join(' ')} #${s.n}`; }

// stepLine returns a short description of a step, without its process.
function stepLine(s) {
  const object = [s.kind, s.object].filter(Boolean).join(' ');
  if (s.verb === 'deliver' && s.outcome === 'watch broken') return `misses ${s.detail} ${object}: ${s.outcome}`;
  if (s.verb === 'deliver') return `sees ${s.detail} ${object}, ${span(s.at - s.raised)} after the server`;
  const version = s.version ? `, rv ${s.version}` : '';
  return `${[s.verb, s.detail, object].filter(Boolean).join(' ')}: ${s.outcome}${version}`;
}

function noteLine(n) {
  if (n.source === 'log') return `${n.op}: ${n.text}`;
  if (n.source === 'process') return `process ${n.op} ${n.text || ''}`;
  return `queue ${n.source}: ${n.op} ${n.key} ${n.text || ''}`;
}

function itemLine(r, item) {
  if (item.sort !== 'step') return noteLine(r.notes[item.index]);
  const s = r.steps[item.index];
  return [stepLine(s), s.race && `race: ${s.race}`, s.remark].filter(Boolean).join(' · ');
}

function itemProcess(r, item) { return (item.sort === 'step' ? r.steps : r.notes)[item.index].process; }

// stepSort returns the category of a step, which determines its shape and colour.
function stepSort(s) {
  if (s.verb === 'deliver') return 'deliver';
  if (s.verb === 'call') return 'call';
  if (s.process === pack.user) return 'user';
  if (['start', 'stop', 'timer', 'work', 'begin', 'end', 'held'].includes(s.verb)) return 'move';
  return s.changes || ['create', 'update', 'patch', 'delete', 'deletecollection'].includes(s.verb) ? 'write' : 'read';
}
