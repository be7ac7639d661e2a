// The writes of a run, by object. A write has the fields of a change, its time, its actor and code,
// and its position, which is the number of steps before it. It has a step unless the timeline lacks
// one, as for the set-up of a suite.

// objectLog returns the writes of a record in order, and its objects by name.
function objectLog(r) {
  if (r.log) return r.log;
  const listed = r.steps.flatMap((s) => (s.changes || []).map((c) => ({
    ...c, at: s.at, position: s.i, step: s.i, actor: actorOf(r, s), code: s.exchange?.code, cluster: r.objects.clusters?.[s.i],
  })));
  // The sort is stable, so a step's own writes follow the others at its position.
  const writes = [...(r.objects.unlisted || []).map((w) => ({ ...w })), ...listed].sort((a, b) => a.position - b.position);
  const byID = new Map();
  for (const w of writes) {
    const id = JSON.stringify([w.kind, w.key, w.cluster || 0]);
    const name = `${w.kind} ${w.key}${w.cluster ? ` in cluster ${w.cluster}` : ''}`;
    if (!byID.has(id)) byID.set(id, { id, name, kind: w.kind, key: w.key, cluster: w.cluster, writes: [], inTimeline: false });
    w.object = byID.get(id);
    w.object.writes.push(w);
    w.object.inTimeline ||= w.step !== undefined;
  }
  // Of the objects that no step writes, the recent ones come first: a test's own set-up follows the CRDs.
  const lastTime = (o) => (o.inTimeline ? 0 : o.writes.at(-1).at);
  const objects = [...byID.values()].sort((a, b) => b.inTimeline - a.inTimeline || lastTime(b) - lastTime(a) || (a.name < b.name ? -1 : 1));
  r.log = { writes, objects, byID };
  return r.log;
}

// actorOf names the process of a step, and in a suite also the controller.
function actorOf(r, s) {
  const lane = r.lanes[s.lane];
  return lane.sort === 'requests' && lane.name ? `${s.process} ${lane.name}` : s.process;
}

// stepsUntil returns the number of steps that have happened at an event. Without one, all writes have.
function stepsUntil(r, selected) {
  if (!selected) return Infinity;
  if (selected.sort === 'step') return selected.index + 1;
  return Math.max(1, selected.sort === 'note' ? r.notes[selected.index].after : r.attempts[selected.index].lastStep);
}

// lastWrite returns the index of an object's last write within a number of steps, or -1.
function lastWrite(object, steps) { return object.writes.findLastIndex((w) => w.position < steps); }

const WRITE_VERBS = { ADDED: 'created', MODIFIED: 'changed', DELETED: 'deleted' };

// writeLine says when a write happens, and who makes it at which line.
function writeLine(w) {
  if (!w.actor) return 'exists at the start';
  return `${WRITE_VERBS[w.type]} at ${instant(w.at)} by ${w.actor}${w.code ? ` at ${w.code[0]}` : ''}`;
}

// MAX_LINES bounds the lines of YAML that are drawn for one object, and MAX_COLUMNS each line.
const MAX_LINES = 1000, MAX_COLUMNS = 2000;

function clipped([mark, line]) {
  return [mark, line.length > MAX_COLUMNS ? `${line.slice(0, MAX_COLUMNS)}… ${counted(line.length - MAX_COLUMNS, 'more character')}` : line];
}

// bounded cuts a long object down: first to its changes, if it has any, and then to its beginning.
function bounded(lines) {
  const isLong = lines.length > MAX_LINES, isChanged = lines.some(([mark]) => mark !== ' ');
  const kept = (isLong && isChanged ? shown(lines) : lines).map(clipped);
  if (kept.length <= MAX_LINES) return kept;
  return [...kept.slice(0, MAX_LINES), ['…', `${counted(kept.length - MAX_LINES, 'more line')}: vmreplay show --object prints the whole object`]];
}
