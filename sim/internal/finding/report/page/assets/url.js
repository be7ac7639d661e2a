// The URL fragment describes what is shown, by names that stay valid in the next report: the run,
// the run that it is compared with, the options of the timeline and of the matrix, and the selected event.
//   #live-migration/none+live-migration/both?kind=Pod&object=default/vm@1.054000s
//   #?controller=deckhouse&variant=none&verdict=red
const DEFAULT_OPTIONS = { process: '', kind: '', object: '', mode: 'compact', logs: true, arrows: false, unmasked: false };
const SECOND = 'second:'; // precedes an event of the second run
const RECONCILE = 'reconcile';

// parseHash returns the parts of a fragment. anchor is undefined if it names no run, and run is -1 if the report lacks that run.
function parseHash(hash) {
  const [, anchor, otherAnchor, query, moment] = /^#?([^+?@]+)?(?:\+([^?@]*))?(?:\?([^@]*))?(?:@(.*))?$/.exec(hash);
  const index = (name) => pack.runs.findIndex((r) => r.anchor === name);
  const asked = new URLSearchParams(query);
  const valueOf = (name, usual) => (typeof usual === 'boolean' ? asked.get(name) === 'true' : asked.get(name));
  const options = Object.fromEntries(Object.entries(DEFAULT_OPTIONS).map(([name, usual]) => [name, asked.has(name) ? valueOf(name, usual) : usual]));
  return { anchor, otherAnchor, run: index(anchor), other: index(otherAnchor), asked, options, moment };
}

function formatQuery(pairs) { return pairs.length ? `?${new URLSearchParams(pairs)}` : ''; }

function formatHash(run, other, state, moment) {
  const options = Object.entries(state).filter(([name, value]) => value !== DEFAULT_OPTIONS[name]);
  return `#${run.anchor}${other ? `+${other.anchor}` : ''}${formatQuery([...options, ...matrix.query()])}${moment ? `@${moment}` : ''}`;
}

// momentOf identifies an event or a reconcile by its time, and by its position among those at that time.
function momentOf(r, selected) {
  if (selected.sort === 'attempt') {
    const attempt = r.attempts[selected.index];
    return `${instant(attempt.from)}~${RECONCILE}${r.attempts.filter((a) => a.from === attempt.from).indexOf(attempt) + 1}`;
  }
  const item = r.items.find((x) => x.sort === selected.sort && x.index === selected.index);
  const place = r.items.filter((x) => x.at === item.at).indexOf(item);
  return instant(item.at) + (place ? `~${place + 1}` : '');
}

// atMoment returns what momentOf identified or, if this run lacks it, the last event before that time. It returns undefined
// if there is no such event. A sequence diagram links to a step by its index instead, as in "step~12".
function atMoment(r, moment) {
  const [time, place = '1'] = moment.split('~');
  if (time === 'step') return r.stepItem[Number(place)];
  const at = Math.round(parseFloat(time) * 1e6);
  const attempt = place.startsWith(RECONCILE) && r.attempts.filter((a) => Math.round(a.from) === at)[place.slice(RECONCILE.length) - 1];
  if (attempt) return { sort: 'attempt', index: attempt.i };
  return r.items.filter((x) => Math.round(x.at) === at)[place - 1] || r.items.findLast((x) => x.at <= at);
}
