// A Scale maps virtual time to positions on the axis. A run consists of bursts of milliseconds
// separated by idle seconds, so a linear axis would put all activity on a few pixels. By default
// each step therefore gets a fixed width, and each gap a width that is logarithmic in its length.
// The user can choose a linear axis instead.
class Scale {
  constructor(record, mode) {
    this.steps = record.steps;
    this.end = record.end;
    this.linear = mode === 'linear';
    this.place = new Float64Array(this.steps.length);
    let last = 0, at = 0;
    this.steps.forEach((s, i) => {
      last += this.width(at, s.at, i === 0);
      at = s.at;
      this.place[i] = this.linear ? s.at : last;
    });
    this.last = this.linear ? this.end : last + this.width(at, this.end, false);
    if (this.last <= 0) this.last = 1;
  }

  width(from, to, first) {
    if (first) return 0.6 + Scale.gap(to - from);
    return 0.8 + Scale.gap(to - from);
  }

  static gap(us) { return 2.4 * Math.log10(1 + Math.max(0, us) / 1000); }

  step(i) { return this.place[i]; }

  // between returns the position of something that happened between two steps, such as a queue
  // operation or the start of an attempt.
  between(after, at) {
    if (this.linear) return at;
    const before = this.steps[after - 1], next = this.steps[after];
    if (before && before.at === at) return this.place[after - 1] + 0.3;
    if (next && next.at === at) return this.place[after] - 0.3;
    return this.time(at);
  }

  // time returns the position of an instant. If steps happened at that instant, it is that of the
  // first.
  time(at) {
    if (this.linear) return at;
    const i = this.lower(at);
    if (i < this.steps.length && this.steps[i].at === at) return this.place[i];
    const from = i > 0 ? this.steps[i - 1].at : 0, start = i > 0 ? this.place[i - 1] : 0;
    const to = i < this.steps.length ? this.steps[i].at : this.end, stop = i < this.steps.length ? this.place[i] : this.last;
    const all = Scale.gap(to - from);
    return all === 0 ? start : start + ((stop - start) * Scale.gap(at - from)) / all;
  }

  // lower returns the index of the first step at or after an instant.
  lower(at) {
    let lo = 0, hi = this.steps.length;
    while (lo < hi) { const mid = (lo + hi) >> 1; if (this.steps[mid].at < at) lo = mid + 1; else hi = mid; }
    return lo;
  }

  // ticks returns the [position, time] pairs to label between two positions, at least room apart.
  ticks(from, to, room) {
    if (this.linear) return this.round(from, to, room);
    const out = [];
    let free = from;
    const offer = (u, at) => { if (u >= free && u <= to) { out.push([u, at]); free = u + room; } };
    offer(0, 0);
    // Label the first step after each gap, which is where a reader looks for the time.
    for (let i = 0; i < this.steps.length; i++) {
      if (i === 0 || this.steps[i].at !== this.steps[i - 1].at) offer(this.place[i], this.steps[i].at);
    }
    free += room; // the last label extends to the left
    offer(this.last, this.end);
    return out;
  }

  round(from, to, room) {
    let every = 1;
    for (const base of [1, 2, 5]) {
      const n = base * 10 ** Math.ceil(Math.log10(room / base));
      if (base === 1 || n < every) every = n;
    }
    const out = [];
    for (let t = Math.ceil(Math.max(0, from) / every) * every; t <= Math.min(to, this.end); t += every) out.push([t, t]);
    return out;
  }
}
