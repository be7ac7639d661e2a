// ObjectsPanel shows the objects as they are at the selected event: a list of them, the revisions of
// one, and its YAML with the changes of the current revision. It follows the object of the selected
// step, unless the user has pinned one.
const MAX_OBJECTS = 200, MAX_REVISIONS = 40;

class ObjectsPanel {
  constructor(go, masks) {
    this.go = go; // selects an event
    this.masks = masks; // the Details panel, which knows the fields to leave out
    this.moment = el('span', { class: 'soft' });
    this.names = el('div', { class: 'names', role: 'group', 'aria-label': 'Objects' });
    this.revisions = el('div', { class: 'revisions', role: 'group', tabindex: 0, 'aria-label': 'Revisions of the object' });
    this.caption = el('div', { class: 'caption' });
    this.yaml = el('div', { class: 'yaml mono', tabindex: 0, role: 'region', 'aria-label': 'The object as YAML' });
    this.root = el('div', { class: 'panel', id: 'objects' }, el('h3', {}, 'Objects ', this.moment),
      el('div', { class: 'columns' }, this.names, this.revisions, el('div', { class: 'content' }, this.caption, this.yaml)));
  }

  reset() {
    this.chosen = '';
    this.pinned = false;
  }

  // show takes the filters of the timeline, and the name of the run if two are compared.
  show(record, selected, filters, run) {
    const log = objectLog(record), step = selected?.sort === 'step' ? record.steps[selected.index] : null;
    const passes = makeFilter({ kind: filters.kind, object: filters.object }).change;
    Object.assign(this, { record, step, steps: stepsUntil(record, selected), listed: log.objects.filter(passes) });
    const own = this.pinned || !step ? null : this.listed.find(subjectOf(log, step));
    const latest = log.writes.findLast((w) => w.position < this.steps && passes(w));
    const current = own || this.listed.find((o) => o.id === this.chosen) || latest?.object || this.listed[0];
    this.pinned &&= current?.id === this.chosen;
    this.chosen = current?.id;
    const time = selected ? `at ${instant(record.steps[Math.min(this.steps, record.steps.length) - 1].at)}` : 'at the end';
    this.moment.textContent = visible(`${time}${step ? `, after ${pointName(step)}` : ''}${run ? ` (${run})` : ''}`);
    this.root.hidden = log.objects.length === 0;
    this.draw();
  }

  draw() {
    const object = this.listed.find((o) => o.id === this.chosen), index = object ? lastWrite(object, this.steps) : -1;
    const focused = this.root.contains(document.activeElement) && document.activeElement.dataset.id;
    this.names.replaceChildren(...this.nameRows(object));
    this.revisions.replaceChildren(...(object ? this.revisionRows(object, index) : []));
    this.drawContent(object, object?.writes[index]);
    if (focused) [...this.root.querySelectorAll('button')].find((b) => b.dataset.id === focused)?.focus({ preventScroll: true });
    requestAnimationFrame(() => { // the panel may not be in the document yet
      for (const box of [this.names, this.revisions]) scrollWithin(box, box.querySelector('[aria-current=true]'));
      scrollWithin(this.yaml, this.yaml.querySelector('.add, .del'));
    });
  }

  nameRows(current) {
    if (!this.listed.length) return [el('p', { class: 'soft' }, 'No object passes the filter.')];
    const kept = this.listed.filter((o, i) => i < MAX_OBJECTS || o === current), more = this.listed.length - kept.length;
    const rows = kept.map((o, i) => {
      const last = o.writes[lastWrite(o, this.steps)], isWritten = Boolean(this.step) && last?.step === this.step.i;
      const state = !last ? 'not yet created' : last.after < 0 ? 'deleted' : isWritten ? WRITE_VERBS[last.type] : '';
      const isPinned = this.pinned && o === current, isFirstUnchanged = !o.inTimeline && (i === 0 || kept[i - 1].inTimeline);
      return [
        isFirstUnchanged ? el('p', { class: 'soft' }, 'No step writes these:') : null,
        el('button', {
          type: 'button', class: last?.after >= 0 ? null : 'absent', 'data-id': o.id, 'aria-current': String(o === current), 'aria-pressed': String(isPinned),
          title: isPinned ? 'follow the selected step again' : 'keep this object while the step changes', onclick: () => this.pin(o),
        }, el('span', { class: 'soft' }, [o.kind, o.cluster && `cluster ${o.cluster}`, state, isPinned && 'pinned'].filter(Boolean).join(' · ')), el('span', { class: 'mono' }, o.key)),
      ];
    });
    return [...rows.flat(), more ? el('p', { class: 'soft' }, `and ${more} more: filter by kind or object`) : null].filter(Boolean);
  }

  pin(object) {
    this.pinned = !(this.pinned && this.chosen === object.id);
    this.chosen = object.id;
    this.draw();
  }

  // revisionRows returns the revisions around the current one.
  revisionRows(object, current) {
    const all = object.writes, from = Math.max(0, Math.min(current - MAX_REVISIONS / 2, all.length - MAX_REVISIONS)), to = Math.min(all.length, from + MAX_REVISIONS);
    const rows = all.slice(from, to).map((w, i) => {
      const marks = { class: from + i > current ? 'later' : null, 'aria-current': String(from + i === current) };
      const text = [
        el('span', {}, w.actor ? [el('b', {}, WRITE_VERBS[w.type]), ` by ${w.actor}`] : 'exists at the start'),
        w.actor ? el('span', { class: 'soft mono' }, [instant(w.at), w.code?.[0].split(' ')[0].split('/').at(-1)].filter(Boolean).join(' ')) : null,
      ];
      if (w.step !== undefined) return el('button', { ...marks, type: 'button', 'data-id': `step-${w.step}`, title: 'go to this step', onclick: () => this.go({ sort: 'step', index: w.step }) }, text);
      return el('div', marks, text, w.actor ? el('span', { class: 'soft' }, w.position ? 'not in this timeline' : 'before this timeline') : null);
    });
    const note = (n, when) => (n ? el('p', { class: 'soft' }, counted(n, `${when} revision`)) : null);
    return [note(from, 'earlier'), ...rows, note(all.length - to, 'later')].filter(Boolean);
  }

  drawContent(object, w) {
    const lines = w ? this.linesOf(w) : [];
    const isMasked = w?.before >= 0 && lines.every(([mark]) => mark === ' ');
    const state = w ? `${writeLine(w)}${isMasked ? '; only masked fields differ' : ''}` : 'does not exist yet';
    this.caption.replaceChildren(...(object ? [el('b', {}, object.name), el('span', { class: 'soft' }, state)] : []));
    this.yaml.replaceChildren(...diffRows(bounded(lines)));
  }

  // linesOf returns the whole object, with marks on the lines that a write changes.
  linesOf(w) {
    const after = this.masks.lines(this.record, w.after);
    return w.before < 0 ? after.map((line) => [' ', line]) : diffLines(this.masks.lines(this.record, w.before), after);
  }
}

// subjectOf returns a test for the object that a step writes, reads or delivers.
function subjectOf(log, step) {
  const written = log.writes.find((w) => w.step === step.i);
  return (o) => (written ? o === written.object : o.kind === step.kind && o.key === step.object);
}

// scrollWithin shows a row of a box without moving the page.
function scrollWithin(box, row) {
  if (!row) return;
  const isVisible = row.offsetTop >= box.scrollTop && row.offsetTop + row.offsetHeight <= box.scrollTop + box.clientHeight;
  if (!isVisible) box.scrollTop = row.offsetTop - box.clientHeight / 3;
}
