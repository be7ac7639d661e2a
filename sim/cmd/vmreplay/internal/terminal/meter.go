package terminal

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
)

// A Meter shows the progress of a search on standard error: one line that is redrawn on a terminal,
// or a new line every few seconds otherwise.
type Meter struct {
	W        io.Writer
	Name     string
	limit    time.Duration // the value of --for; 0 means no limit
	terminal bool
	width    int
	Began    time.Time
	Shown    time.Time
	last     faults.SearchProgress
}

// Intervals between two updates of the meter.
const (
	onTerminal = 100 * time.Millisecond
	OnLines    = 10 * time.Second
)

// SearchMeter returns the progress display of a search. With total, the search ends with
// a line that gives its duration and rate.
func SearchMeter(w io.Writer, name string, limit time.Duration, total bool) (show func(faults.SearchProgress), end func()) {
	m := &Meter{W: w, Name: name, limit: limit, Began: time.Now(), Shown: time.Now()}
	if f := Of(w); f != nil {
		m.terminal = true
		m.width = Width(f)
	}
	return m.Show, func() { m.end(total) }
}

// Show draws the progress.
func (m *Meter) Show(p faults.SearchProgress) {
	m.last = p
	every := OnLines
	if m.terminal {
		every = onTerminal
	}
	if now := time.Now(); now.Sub(m.Shown) >= every {
		m.Shown = now
		m.write(now)
	}
}

func (m *Meter) write(now time.Time) {
	line := meterLine(m.Name, m.last, now.Sub(m.Began), m.limit)
	if !m.terminal {
		fmt.Fprintln(m.W, line)
		return
	}
	if len(line) >= m.width {
		line = line[:m.width-1]
	}
	fmt.Fprintf(m.W, "\r%s\x1b[K", line)
}

func (m *Meter) end(total bool) {
	if m.terminal {
		fmt.Fprint(m.W, "\r\x1b[K")
	}
	if took := time.Since(m.Began); total {
		fmt.Fprintf(m.W, "%s: %d schedules in %s, %s\n", m.Name, m.last.Done, took.Round(100*time.Millisecond), rate(m.last.Done, took))
	}
}

// rate describes the speed of a search. Real controllers need seconds for one schedule, which would round to "0/s".
func rate(n int, took time.Duration) string {
	seconds := max(took.Seconds(), 0.001)
	switch {
	case n == 0:
		return "none finished"
	case float64(n) < seconds:
		return fmt.Sprintf("%.1fs each", seconds/float64(n))
	}
	return fmt.Sprintf("%.0f/s", float64(n)/seconds)
}

// meterLine renders a bar with the number and rate of schedules, the decision points covered, the
// failures and the remaining time.
func meterLine(name string, p faults.SearchProgress, took, limit time.Duration) string {
	share := float64(p.Done) / float64(max(p.Total, 1))
	left := time.Duration(float64(took) * (1 - share) / max(share, 1e-9))
	if limit > 0 && limit-took < left {
		share, left = float64(took)/float64(limit), limit-took
	}
	counts := ""
	if p.Of > 0 { // a guided search counts only its runs
		counts = fmt.Sprintf("%d of %d points, %d failed, %s, ", p.Points, p.Of, p.Red, render.Plural(p.Causes, "finding"))
	}
	return fmt.Sprintf("%s %s %s: %d schedules, %s, %s%s left", name, bar(share), p.Phase, p.Done, rate(p.Done, took), counts, max(left, 0).Round(time.Second))
}

// bar renders a share between 0 and 1.
func bar(share float64) string {
	const cells = 20
	full := min(cells, int(share*cells))
	return "[" + strings.Repeat("#", full) + strings.Repeat(".", cells-full) + "]"
}
