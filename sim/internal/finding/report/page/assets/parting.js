// Shows where a failing run parts from a run of its scenario that passes. The page's index has the sentence and its place.
const PARTING_ROW = 20;

// locateParting resolves the names in a run's mark. attempt is undefined if no reconcile belongs to the mark.
function locateParting(run, r) {
  if (!run.mark) return null;
  const { reconcile, process } = run.mark;
  const isNamed = (a) => a.k.process === process && a.k.queue === reconcile.queue && a.k.name === reconcile.key && a.number === reconcile.number;
  return { ...run.mark, text: run.partingText, attempt: reconcile && r.attempts.find(isNamed) };
}

// partingSelection returns what explains a parting best: its reconcile, or else its step.
function partingSelection(p) { return p.attempt ? { sort: 'attempt', index: p.attempt.i } : { sort: 'step', index: p.step }; }

// partingFact returns the sentence for the details of a step or an attempt, if that belongs to the parting.
function partingFact(r, sort, index) {
  const p = r.parting;
  if (!p) return '';
  const own = sort === 'attempt' ? [p.attempt?.i] : [p.step, p.event];
  return own.includes(index) ? p.text : '';
}

// partingNotice returns the sentence above a timeline, with a link to the comparison if the page has the passing run.
function partingNotice(run, second, state) {
  if (!run.mark) return null;
  const passing = otherRuns(run).find((x) => x.variant === run.parting.variant);
  const link = passing && passing !== second ? el('a', { href: formatHash(run, passing, state, '') }, 'Compare the two runs') : null;
  return el('p', { class: 'parts', id: 'parts' }, el('b', {}, 'Where the runs part: '), run.partingText, ' ', link);
}

// partingX returns the horizontal position of a chart's parting, or undefined if the chart does not show one.
function partingX(chart) {
  const p = chart.record.parting, x = p && chart.x(chart.scale.step(p.step));
  return x >= chart.gutter && x <= chart.width ? x : undefined;
}

// partingShapes returns a line through a chart, and an arrow from the watch event to its reconcile.
function partingShapes(chart) {
  const p = chart.record.parting, x = partingX(chart);
  if (x === undefined) return null;
  const event = p.event >= 0 && chart.spot(chart.record.steps[p.event].lane, chart.scale.step(p.event));
  const box = p.attempt && chart.attemptBox(p.attempt.i);
  const hasArrow = event && box && !p.attempt.k.missed; // the label of a missed event would seem to belong to this arrow
  return svg('g', { class: 'parting' },
    svg('line', { x1: x, x2: x, y1: TOP, y2: chart.height }),
    event && svg('rect', { x: event[0] - 7.5, y: event[1] - 7.5, width: 15, height: 15, rx: 3 }),
    box && svg('rect', box),
    hasArrow && svg('path', { class: 'arrow', d: bow(event, [box.x + box.width / 2, box.y]), 'marker-end': chart.url('bad') }));
}

// partingLabel returns the text beside that line. It may extend over the names of the lanes, because it has a row of its own.
function partingLabel(chart) {
  const p = chart.record.parting, x = partingX(chart);
  if (x === undefined) return null;
  const room = Math.floor((Math.max(x, chart.width - x) - 10) / 7.2), isLeft = x > chart.width - x;
  const says = [`${p.process} ${p.label}`, p.label].find((text) => text.length <= room) ?? `${p.label.slice(0, room - 1)}…`;
  return svg('text', { class: 'bad parting', x: x + (isLeft ? -5 : 5), y: TOP + 13, 'text-anchor': isLeft ? 'end' : 'start' }, says);
}
