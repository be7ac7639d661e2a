// A Viewer shows one run, or two side by side.
class Viewer {
  constructor() {
    this.root = byID('viewer');
    this.state = { ...DEFAULT_OPTIONS };
    this.details = new Details((s) => this.select(s), () => this.unmasked());
    this.objects = new ObjectsPanel((s) => this.select(s), this.details);
    this.list = new List((s) => this.select(s));
    addEventListener('keydown', (e) => { if (e.key === 'Escape' && this.selected && !e.target.matches('input')) this.select(null); });
  }

  // open shows what a URL names: a run, optionally a second run to compare it with, and a selected
  // event. usual is the index of the run to show if the URL names none of this report.
  async open(to, usual) {
    const token = (this.token = {}), isLost = to.run < 0;
    const run = await load(isLost ? usual : to.run), second = isLost || to.other < 0 ? null : await load(to.other);
    if (token !== this.token) return; // a different run was requested in the meantime
    this.run = run;
    this.second = second?.record ? second : null;
    this.activate(null);
    this.named = location.hash;
    this.state = to.options;
    const side = to.moment?.startsWith(SECOND) ? 1 : 0, record = [run, this.second][side]?.record;
    const moment = isLost ? '' : to.moment?.slice(side ? SECOND.length : 0);
    const selected = moment && record && atMoment(record, moment);
    this.notices = linkNotices(to, this.second, moment && !selected);
    this.details.setRaw(this.state.unmasked);
    this.details.show(null, null);
    this.objects.reset();
    this.draw();
    this.list.box.scrollTop = 0;
    if (selected) this.select(selected, this.charts[side]);
    for (const cell of document.querySelectorAll('.cell')) cell.classList.toggle('open', cell.getAttribute('href') === `#${run.anchor}`);
  }

  // close hides the viewer, and abandons a run that is still loading.
  close() {
    this.token = null;
    clearTimeout(this.urlTimer);
    this.root.hidden = true;
  }

  // scheduleURLUpdate writes the current view into the URL after a short delay, so that it can be
  // shared. Browsers reject an update for every repeat of a held key.
  scheduleURLUpdate() {
    clearTimeout(this.urlTimer);
    this.urlTimer = setTimeout(() => this.updateURL(), 200);
  }

  updateURL() {
    clearTimeout(this.urlTimer);
    if (location.hash !== this.named) return; // the user followed a link, whose target is about to open
    const side = this.active?.run === this.second ? SECOND : '';
    this.replaceHash(formatHash(this.run, this.second, this.state, this.selected ? side + momentOf(this.active.record, this.selected) : ''));
  }

  // replaceHash changes the URL without opening anything.
  replaceHash(hash) {
    history.replaceState(history.state, '', hash);
    this.named = location.hash;
    document.body.dataset.ready = location.hash || '#';
  }

  draw() {
    const run = this.run;
    this.root.hidden = false;
    const parts = [
      byID('featured') ? el('p', { id: 'to-featured' }, el('a', { href: '#', onclick: () => scrollTo(0, 0) }, '↑ Back to the known bugs')) : null,
      this.notices.length ? el('p', { class: 'warn', id: 'lost' }, this.notices.join(' ')) : null,
      this.title(run), run.description ? el('p', { id: 'about' }, run.description) : null, this.explanation(run),
      partingNotice(run, this.second, this.state),
      leftOutNotice(run),
      (run.warnings || []).map((w) => el('p', { class: 'warn' }, `${w.file}:${w.line}: warning: ${w.message}`)),
    ].flat().filter(Boolean);
    if (!run.record || run.record.steps.length === 0) {
      this.root.replaceChildren(...parts, el('p', {}, run.test && run.replay ? 'This page has no timeline of the test. The command above prints it.' : 'This run has no timeline.'));
      return;
    }
    this.part = this.second ? firstDifference(run.record, this.second.record) : undefined;
    this.charts = this.second ? [this.chart(run), this.chart(this.second)] : [this.chart(run)];
    this.root.replaceChildren(...[
      ...parts, this.controls(run),
      this.second ? parting(run, this.second, this.part, this.details) : null,
      el('div', { class: `view${this.second ? ' two' : ''}` },
        el('div', { class: 'stage' }, el('div', { class: `charts${this.second ? ' two' : ''}` }, this.charts.map((c) => c.root)), legend(), this.objects.root, this.list.root),
        el('div', { class: 'side' }, this.details.root, this.checks(run.record))),
    ].filter(Boolean));
    this.refresh();
    if (this.second) align(this.charts, this.part);
  }

  title(run) {
    return el('div', { class: 'title' },
      el('h2', { id: 'viewer-title', tabindex: -1 }, run.test || (searchPage && run.variant === 'none') ? run.scenario : `${run.scenario}, variant ${run.variant}`),
      el('span', { class: `tag ${run.verdict}${run.surprise ? ' surprise' : ''}` }, run.verdict),
      el('span', { class: 'soft' }, `${run.surprise ? '' : `${run.note}, `}${run.virtual} of virtual time${run.test ? ' in the whole suite' : ''}, ${run.steps} steps, hash ${run.hash}`),
      run.replay ? el('code', { id: 'replay' }, run.replay) : null);
  }

  // explanation returns the faults and sentences that explain an unexpected run.
  explanation(run) {
    if (run.test) return this.testExplanation(run);
    if (!run.surprise) return run.detail ? el('pre', { class: 'warn' }, run.detail) : null;
    if (!run.why) return [el('p', { class: 'warn' }, run.note), run.detail ? el('pre', { class: 'warn' }, run.detail) : null];
    const faults = (run.schedule || []).map((fault, i) => `${i ? 'and' : 'when'} ${fault}`);
    return el('ul', { class: 'warn', id: 'story' }, [...faults, ...run.why].map((line) => el('li', {}, line)));
  }

  // testExplanation returns the message of a failed test, and why the state did not converge.
  testExplanation(run) {
    const failed = (run.test.checks || []).find((c) => !c.ok);
    return [
      failed ? el('pre', { id: 'failure', tabindex: 0 }, failed.file ? el('b', {}, `${failed.file}:${failed.line}\n`) : null, failed.message) : null,
      run.detail ? el('pre', { id: 'explanation', class: 'warn' }, run.detail) : null,
    ];
  }

  // checks lists the checks, failed ones first.
  checks(record) {
    const all = [...record.checks].sort((a, b) => a.ok - b.ok);
    const list = el('ul', { class: 'checks' }, all.map((c) => {
      const [first, ...rest] = c.message.split('\n');
      const line = [el('b', {}, `${c.ok ? '✓' : '✕'} ${c.name}`), `: ${first} `, el('span', { class: 'soft' }, `(${c.file ? `${c.file}:${c.line}, ` : ''}at ${span(c.at)})`)];
      return el('li', { class: c.ok ? null : 'no' }, rest.length ? el('details', { open: !c.ok }, el('summary', {}, line), el('pre', {}, rest.join('\n'))) : line);
    }));
    return el('div', { class: 'panel' }, el('h3', {}, 'Checks'), list);
  }

  controls(run) {
    const r = run.record, s = this.state;
    const set = (name) => (e) => { s[name] = e.target.type === 'checkbox' ? e.target.checked : e.target.value; this.changed(); };
    const all = (pick) => [...new Set(r.steps.flatMap(pick).filter(Boolean))].sort();
    const kinds = all((x) => [x.verb === 'call' ? '' : x.kind, ...(x.changes || []).map((c) => c.kind)]), processes = [...new Set([...r.steps, ...r.notes].map((x) => x.process))].sort();
    if (!kinds.includes(s.kind)) s.kind = '';
    if (!processes.includes(s.process)) s.process = '';
    const choose = (label, name, values) => el('label', {}, label, el('select', { id: name, onchange: set(name) }, option('', 'all', !s[name]), values.map((v) => option(v, v, v === s[name]))));
    const others = otherRuns(run);
    const press = (id, text, title, does) => el('button', { type: 'button', id, title, onclick: does }, text);
    const dropped = r.keys.find((k) => k.missed && k.missed.length), broken = r.checks.some((c) => !c.ok);
    return el('div', { class: 'bar', role: 'group', 'aria-label': 'Timeline options' },
      choose('Process', 'process', processes), choose('Kind', 'kind', kinds),
      el('label', {}, 'Object', el('input', { id: 'object', type: 'search', value: s.object, placeholder: 'name or part of it', oninput: set('object') })),
      el('label', {}, el('input', { type: 'checkbox', id: 'logs', checked: s.logs, onchange: set('logs') }), 'logs'),
      el('label', {}, el('input', { type: 'checkbox', id: 'arrows', checked: s.arrows, onchange: set('arrows') }), 'all arrows'),
      el('label', {}, 'Axis', el('select', { id: 'mode', onchange: set('mode') }, option('compact', 'idle time compressed', s.mode === 'compact'), option('linear', 'linear', s.mode === 'linear'))),
      el('span', { class: 'gap' }),
      others.length ? el('label', {}, 'Compare with', el('select', { id: 'compare', onchange: (e) => { location.hash = formatHash(run, pack.runs[e.target.value], this.state, ''); } }, option('', 'nothing', !this.second), others.map((x) => option(x.index, `${distinctName(x, run)} (${x.verdict})`, this.second === x)))) : null,
      r.parting ? press('to-parting', 'Where the runs part', r.parting.label, () => this.goto(partingSelection(r.parting))) : null,
      dropped ? press('dropped', 'Dropped event', 'go to the event that should have enqueued a key', () => this.goto({ sort: 'step', index: dropped.missed[0] })) : null,
      r.steps.filter((x) => x.race).map((x) => press(`race-${x.i}`, `Race: ${x.race}`, `go to ${pointName(x)}`, () => this.goto({ sort: 'step', index: x.i }))),
      broken ? press('violation', 'Violation', 'go to the first check that failed', () => this.violation()) : null,
      this.details.mask,
      press('zoom-in', '+', 'zoom in', () => this.zoom(1.6)), press('zoom-out', '−', 'zoom out', () => this.zoom(1 / 1.6)), press('fit', 'All', 'show all', () => this.fit()));
  }

  chart(run) {
    const c = new Chart(this.second ? `${run.scenario}, variant ${run.variant} (${run.verdict})` : '', run.record, {
      ...this.state, run: `${run.scenario}, variant ${run.variant}`, filter: makeFilter(this.state), part: this.part === undefined || this.part < 0 ? undefined : this.part,
      besideParting: Boolean(this.run.record.parting || this.second?.record.parting),
      select: (s, chart) => this.select(s, chart), step: (by, chart) => this.step(by, chart), moved: (chart) => follow(chart, this.charts, this.part ?? -1),
    });
    c.run = run;
    return c;
  }

  // changed applies new options at most once per frame, however fast the user types, because each
  // update scans all events.
  changed() {
    this.changing ||= requestAnimationFrame(() => { this.changing = 0; this.apply(); });
  }

  apply() {
    for (const c of this.charts) { Object.assign(c.options, this.state, { filter: makeFilter(this.state) }); c.rebuild(); }
    if (this.second) align(this.charts, this.part);
    this.refresh();
    this.scheduleURLUpdate();
  }

  refresh() {
    const chart = this.active || this.charts[0];
    const c = this.charts.includes(chart) ? chart : this.charts[0];
    this.list.fill(c.record, makeFilter(this.state), this.part < 0 ? undefined : this.part);
    this.showObjects(c);
    c.draw();
  }

  showObjects(chart) {
    const own = chart === this.active ? this.selected : null;
    this.objects.show(chart.record, own, this.state, this.second ? distinctName(chart.run, chart.run === this.run ? this.second : this.run) : '');
  }

  // unmasked redraws what shows objects, apart from the details.
  unmasked() {
    this.state.unmasked = this.details.raw;
    this.scheduleURLUpdate();
    if (this.second) byID('parting').replaceWith(parting(this.run, this.second, this.part, this.details));
    this.objects.draw();
  }

  // activate makes the list and the panels follow a chart, in which nothing is selected yet.
  activate(chart) {
    this.active = chart;
    this.selected = null;
    this.list.selected = null;
  }

  // select highlights an event in its chart, the list and the details panel. null selects nothing.
  select(s, chart) {
    const c = chart || (this.charts.includes(this.active) ? this.active : this.charts[0]);
    if (c !== this.active) { this.activate(c); this.refresh(); }
    if (!s && this.details.root.contains(document.activeElement)) c.surface.focus({ preventScroll: true });
    this.selected = s;
    this.charts.forEach((x) => x.select(x === c ? s : null));
    this.list.select(s);
    this.details.show(c.record, s);
    this.showObjects(c);
    this.scheduleURLUpdate();
    if (!s) return;
    const name = s.sort === 'step' ? pointName(c.record.steps[s.index]) : s.sort === 'note' ? noteLine(c.record.notes[s.index]) : c.record.attempts[s.index].k.name;
    announce(name);
  }

  step(by, chart) {
    if (chart !== this.active) { this.activate(chart); this.refresh(); }
    this.list.move(by);
  }

  // goto selects a step or an attempt of the first run, and clears any filter that hides it.
  goto(s) {
    const filter = makeFilter(this.state), r = this.run.record;
    const isShown = s.sort === 'step' ? filter.step(r.steps[s.index]) : filter.attempt(r.attempts[s.index]);
    if (!isShown) {
      Object.assign(this.state, { process: '', kind: '', object: '' });
      this.draw();
    }
    this.select(s, this.charts[0]);
  }

  violation() {
    const r = this.run.record, [check] = r.checks.filter((x) => !x.ok).sort((a, b) => a.at - b.at), at = check.at;
    const index = stepOfViolation(r, check);
    this.goto({ sort: 'step', index });
    const c = this.charts[0];
    const u = c.scale.time(at), size = Math.min(c.to - c.from, c.scale.last / 3);
    c.show(Math.min(u - size * 0.6, c.scale.step(index) - size * 0.1), u + size * 0.4);
    follow(c, this.charts, this.part ?? -1);
    announce(`violated at ${span(at)}`);
  }

  zoom(by) { this.charts[0].zoom(by); }

  fit() { if (this.second) align(this.charts, this.part); else this.charts[0].fit(); }
}

// stepOfViolation returns the step that explains a failed check. That is the write that violates it. A check that fails at
// a deadline has none, and gets the step at which the runs part, or else the last change of a value that it reads.
function stepOfViolation(r, check) {
  const change = r.values.findLast((v) => v.check === check.name && v.step >= 0 && r.steps[v.step].at <= check.at)?.step;
  if (r.steps[change]?.at === check.at) return change;
  return r.parting?.step ?? change ?? Math.max(0, r.steps.findLastIndex((s) => s.at <= check.at));
}

// linkNotices returns a sentence for each part of a URL that the page cannot show.
function linkNotices(to, second, lacksMoment) {
  if (to.anchor && to.run < 0) return [`This report has no run named ${to.anchor}: its scenario or variant was renamed or not run. Another run is shown instead.`];
  return [
    to.anchor && to.otherAnchor && !second && `This report has no timeline of ${to.otherAnchor} to compare with.`,
    lacksMoment && `The link names the event ${to.moment}, which this run does not have. Nothing is selected.`,
  ].filter(Boolean);
}

// leftOutNotice says what the page lacks of a long run.
function leftOutNotice(run) {
  const { leftOutSteps, leftOutNotes, leftOutObjects } = run.record?.objects || {};
  const parts = [
    leftOutSteps && `${counted(leftOutSteps, 'step')} in the middle of the run`,
    leftOutNotes && counted(leftOutNotes, 'queue operation'),
    leftOutObjects && `what is written to ${counted(leftOutObjects, 'object')} before or outside these steps`,
  ].filter(Boolean);
  if (!parts.length) return null;
  return el('p', { class: 'warn', id: 'cut' }, `To limit its size, this page leaves out ${new Intl.ListFormat('en').format(parts)}. `, el('code', {}, 'vmreplay show'), ' prints all steps, and with ', el('code', {}, '--object'), ' any object.');
}

// legend explains the marks.
function legend() {
  const mark = (kind, cls, text) => el('span', {}, svg('svg', { viewBox: '0 0 16 12', 'aria-hidden': 'true' }, kind === 'gap' ? svg('rect', { class: 'gapbar', x: 0, y: 3, width: 16, height: 6 }) : kind === 'att' ? svg('rect', { class: `att ${cls}`, x: 1, y: 2, width: 14, height: 8, rx: 2 }) : kind === 'box' ? svg('rect', { class: cls, x: 3, y: 1, width: 10, height: 10, rx: 2 }) : kind === 'curve' ? svg('path', { class: 'curve', d: 'M0 11L6 9L10 5L15 1' }) : shape(kind, 8, 6, 4, { class: `m ${cls}` })), text);
  return el('div', { class: 'keys' },
    mark('square', 'store ADDED', 'created'), mark('square', 'store MODIFIED', 'changed'), mark('square', 'store DELETED', 'deleted'),
    mark('circle', 'read', 'read'), mark('diamond', 'write', 'write'), mark('triangle', 'call', 'call'), mark('circle', 'failed', 'failed'), mark('diamond', 'user', 'scenario event'),
    mark('gap', '', 'cache is stale'), mark('circle', 'deliver', 'event reaches the cache'), mark('circle', 'missed', 'enqueued nothing'),
    mark('att', 'finished', 'reconcile'), mark('att', 'retry', 'requeued'), mark('att', 'dropped', 'dropped'), mark('curve', '', 'back-off, up to its cap'), mark('bolt', 'bolt', 'injected fault'),
    mark('box', 'parting', 'where the runs part'));
}
