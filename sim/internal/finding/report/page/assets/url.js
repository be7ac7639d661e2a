// The URL fragment describes what is shown, by names that stay valid in the next report: the run,
// the run that it is compared with, the filters, and the selected event.
//   #live-migration/none+live-migration/both?kind=Pod&object=default/vm@1.054000s
const FILTERS = ['process', 'kind', 'object'];

function parseHash(hash) {
  const m = /^#([^+?@]+)(?:\+([^?@]+))?(?:\?([^@]*))?(?:@(.+))?$/.exec(hash);
  if (!m) return null;
  const index = (anchor) => (anchor ? pack.runs.findIndex((r) => r.anchor === anchor) : -1);
  const asked = new URLSearchParams(m[3] || '');
  return { anchor: m[1], run: index(m[1]), other: index(m[2]), filter: Object.fromEntries(FILTERS.map((name) => [name, asked.get(name) || ''])), moment: m[4] };
}

function formatHash(run, other, state, moment) {
  const asked = new URLSearchParams(FILTERS.filter((name) => state[name]).map((name) => [name, state[name]]));
  return `#${run.anchor}${other ? `+${other.anchor}` : ''}${asked.size ? `?${asked}` : ''}${moment ? `@${moment}` : ''}`;
}

// momentOf identifies an event by its time and by its position among the events at that time.
function momentOf(r, selected) {
  const item = r.items.find((x) => x.sort === selected.sort && x.index === selected.index);
  if (!item) return instant(r.attempts[selected.index].from);
  const place = r.items.filter((x) => x.at === item.at).indexOf(item);
  return instant(item.at) + (place ? `~${place + 1}` : '');
}

// atMoment returns the event that momentOf identified or, if this run lacks it, the last event
// before that time. A sequence diagram links to a step by its index instead, as in "step~12".
function atMoment(r, moment) {
  const [time, place] = moment.split('~');
  if (time === 'step') return r.stepItem[place] || r.items[0];
  const at = Math.round(parseFloat(time) * 1e6);
  const same = r.items.filter((x) => Math.round(x.at) === at);
  return same[(place || 1) - 1] || r.items.findLast((x) => x.at <= at);
}
