// Details is the panel that describes the selected event.
class Details {
  constructor(go, unmasked) {
    this.go = go; // selects another event, or none
    this.unmasked = unmasked; // is called when the masks have changed
    this.raw = false;
    this.body = el('div', { class: 'details', tabindex: 0, role: 'region', 'aria-label': 'Details of the selected event' });
    this.mask = el('button', { type: 'button', 'aria-pressed': 'false', id: 'unmask', title: 'managedFields, resourceVersion, uid, generation and time stamps', onclick: () => this.unmask() }, 'Show masked fields');
    const close = el('button', { type: 'button', id: 'close', title: 'Escape', onclick: () => this.go(null) }, 'Close');
    this.root = el('div', { class: 'panel' }, el('h3', { class: 'closable' }, 'Details', close), this.body);
    this.show(null, null);
  }

  setRaw(raw) {
    this.raw = raw;
    this.mask.setAttribute('aria-pressed', String(raw));
  }

  unmask() {
    this.setRaw(!this.raw);
    this.show(this.record, this.selected);
    this.unmasked();
  }

  show(record, selected) {
    this.record = record;
    this.selected = selected;
    this.root.classList.toggle('chosen', Boolean(selected));
    if (!selected) {
      this.body.replaceChildren(el('p', { class: 'soft' }, 'Select an event in the timeline or in the list: click it, or use the arrow keys.'));
      return;
    }
    const draw = { step: () => this.step(record.steps[selected.index]), note: () => this.note(record.notes[selected.index]), attempt: () => this.attempt(record.attempts[selected.index]) }[selected.sort];
    this.body.replaceChildren(...draw().flat().filter(Boolean));
    this.body.scrollTop = 0;
  }

  facts(pairs) {
    return el('dl', {}, pairs.filter(([, value]) => value !== undefined && value !== '' && value !== null).map(([name, value]) => [el('dt', {}, name), el('dd', {}, value)]).flat());
  }

  jump(text, sort, index) { return el('button', { type: 'button', class: 'jump', onclick: () => this.go({ sort, index }) }, text); }

  jumps(list) { return list.length ? el('div', {}, list.map((j) => el('div', {}, j))) : ''; }

  step(s) {
    const r = this.record, x = s.exchange;
    return [
      el('h3', { class: 'mono' }, pointName(s)),
      this.facts([
        ['the runs part', partingFact(r, 'step', s.i)],
        ['executed at', instant(s.at)],
        [s.verb === 'deliver' ? 'committed at' : 'sent at', s.at !== s.raised && s.process !== 'user' ? `${instant(s.raised)}, ${span(s.at - s.raised)} earlier` : ''],
        ['result', s.outcome], ['resourceVersion', s.version || ''],
        ['informer', s.held ? 'delayed or held by the scenario' : ''],
        ['fault', s.fault], ['race', s.race], ['remark', s.remark],
        ['in the code', x && x.code && el('div', {}, x.code.map((at, i) => el('div', { class: 'mono' }, (i ? 'called at ' : '') + at)))],
        ['missed', s.missed && `the event enqueued nothing; it should have enqueued ${s.missed.map((k) => `${k.name} (queue ${k.queue})`).join(', ')}`],
        ['written by', s.from >= 0 ? this.jump(`${instant(r.steps[s.from].at)} ${pointName(r.steps[s.from])}`, 'step', s.from) : ''],
        ['delivered to', this.jumps(s.out.map((i) => this.jump(`${instant(r.steps[i].at)} ${r.steps[i].process}, ${span(r.steps[i].at - s.at)} later`, 'step', i)))],
        ['triggered', this.jumps(s.wakes.map((i) => this.jump(`attempt ${r.attempts[i].number} of ${r.attempts[i].k.name}`, 'attempt', i)))],
      ]),
      (s.changes || []).map((c) => [el('h3', {}, `${c.type} ${c.kind} ${c.key}`), this.diff(c.before, c.after)]).flat(),
      s.changes ? null : this.state(s),
      x && !s.local ? this.exchange(s, x) : null,
      this.values(s.i),
    ].flat();
  }

  state(s) {
    if (s.state < 0) return null;
    if (s.verb !== 'deliver') return null;
    const title = s.previous >= 0 ? 'Changes since the previous revision in this cache' : 'First revision in this cache';
    return [el('h3', {}, title), this.diff(s.previous, s.state)];
  }

  blob(i) { return this.lines(this.record, i); }

  // lines returns a blob of any record as YAML, with the masks that the user has chosen.
  lines(record, i) {
    if (i < 0) return [];
    const value = record.blobs[i];
    return yamlLines(this.raw ? value : masked(value, false));
  }

  diff(before, after) {
    const a = this.blob(before), b = this.blob(after);
    const lines = before < 0 ? b.map((l) => ['+', l]) : after < 0 ? a.map((l) => ['-', l]) : shown(diffLines(a, b));
    if (lines.every(([mark]) => mark === ' ' || mark === '…')) return el('p', { class: 'soft' }, 'Only masked fields differ.');
    return el('div', { class: 'diff mono', tabindex: 0, role: 'region', 'aria-label': 'Diff of the object' }, diffRows(lines));
  }

  exchange(s, x) {
    const asked = x.method ? `${x.method} ${x.path}` : `${s.detail} ${(x.args || []).join(' ')}`;
    const part = (title, i, text, cut) => {
      if (i < 0 && !text) return null;
      const body = i >= 0 ? this.blob(i).join('\n') : text + (cut ? `\n… ${cut} more bytes` : '');
      return el('details', { open: title === 'Request body' }, el('summary', {}, title), el('div', { class: 'diff mono', tabindex: 0, role: 'region', 'aria-label': title }, el('pre', {}, body)));
    };
    return [el('h3', {}, 'Request and response'), el('pre', {}, asked), part('Request body', x.body), part(`Response: ${s.outcome}`, x.answer, x.text, x.cut)];
  }

  // values returns a table of the values that the checks' conditions read after a step.
  values(step) {
    const now = new Map(), before = new Map();
    for (const v of this.record.values) {
      if (v.step > step) break;
      if (now.has(v.check)) before.set(v.check, now.get(v.check));
      now.set(v.check, v);
    }
    if (now.size === 0) return null;
    const rows = [...now.values()].map((v) => {
      const old = v.step === step && before.get(v.check);
      const reads = v.reads.map((line) => el('div', { class: old && !old.reads.includes(line) ? 'changed' : null }, line));
      return el('tr', {}, el('th', { scope: 'row' }, v.check), el('td', { class: old && old.holds !== v.holds ? 'changed' : null }, v.holds ? 'true' : 'false'), el('td', { class: 'mono' }, reads));
    });
    return [el('h3', {}, 'Check values after this step'), el('table', { class: 'vals' }, el('thead', {}, el('tr', {}, el('th', { scope: 'col' }, 'Check'), el('th', { scope: 'col' }, 'Condition'), el('th', { scope: 'col' }, 'Values'))), el('tbody', {}, rows))];
  }

  attempt(a) {
    const r = this.record, k = a.k;
    const own = r.steps.slice(a.firstStep, a.lastStep).filter((s) => s.process === k.process && s.worker === a.worker && s.verb !== 'deliver');
    const logs = r.notes.filter((n) => n.source === 'log' && n.process === k.process && n.worker === a.worker && n.after >= a.firstStep && n.after <= a.lastStep && n.at >= a.from && n.at <= a.to);
    return [
      el('h3', { class: 'mono' }, `${k.process}: ${k.name}, attempt ${a.number} (queue ${k.queue})`),
      this.facts([
        ['the runs part', partingFact(r, 'attempt', a.i)],
        ['from', instant(a.from)], ['to', instant(a.to)], ['took', span(a.to - a.from)],
        ['back-off before', a.delay ? `${span(a.delay)}${a.cap ? `, at most ${span(a.cap)}` : ''}` : ''],
        ['result', RESULTS[a.result]], ['final state', k.fate],
        ['should have been enqueued by', k.missed && a.result === 'dropped' ? this.jumps(k.missed.map((i) => this.jump(`${instant(r.steps[i].at)} ${pointName(r.steps[i])}`, 'step', i))) : ''],
        ['requests', this.jumps(own.map((s) => this.jump(`${instant(s.at)} ${stepLine(s)}`, 'step', s.i)))],
        ['logs', logs.length ? el('div', {}, logs.map((n) => el('div', {}, noteLine(n)))) : ''],
      ]),
    ];
  }

  note(n) {
    return [el('h3', { class: 'mono' }, `${n.process}: ${n.source}`), this.facts([['at', instant(n.at)], ['operation', n.op], ['key', n.key]]), n.text ? el('pre', {}, n.text) : null];
  }
}
