package terminal

import (
	"fmt"
	"io"
	"sync"
	"time"
)

// BuildLineEvery is the interval between two lines about a build, if standard error is not a terminal.
const BuildLineEvery = 8 * time.Second

// A BuildMeter passes on the messages about builds, and shows how many packages are compiled: in one line that is
// redrawn on a terminal, or in a new line now and then otherwise.
type BuildMeter struct {
	mu    sync.Mutex
	W     io.Writer
	Width int  // of the terminal; 0 if w is none
	drawn bool // whether the terminal shows the bar
	// Report, if set, receives the count instead of a log.
	Report func(text string)
}

// NewBuildMeter returns a meter that writes to w.
func NewBuildMeter(w io.Writer) *BuildMeter {
	m := &BuildMeter{W: w}
	if f := Of(w); f != nil {
		m.Width = Width(f)
	}
	return m
}

// Write writes a message on a line of its own.
func (m *BuildMeter) Write(text []byte) (int, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.erase()
	return m.W.Write(text)
}

func (m *BuildMeter) erase() {
	if m.drawn {
		fmt.Fprint(m.W, "\r\x1b[K")
	}
	m.drawn = false
}

// MeterBuild is called by package build at the start of a build.
func (m *BuildMeter) MeterBuild() (every time.Duration, show func(done, total int), end func()) {
	if every = BuildLineEvery; m.Width > 0 {
		every = 2 * onTerminal
	}
	began := time.Now()
	return every, func(done, total int) { m.Show(done, total, time.Since(began)) }, m.end
}

func (m *BuildMeter) end() {
	_, _ = m.Write(nil)
	if m.Report != nil {
		m.Report("starting the operator")
	}
}

// Show draws the progress.
func (m *BuildMeter) Show(done, total int, took time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	count := fmt.Sprintf("%d of %d packages, %s", done, total, took.Round(time.Second))
	if done == total {
		count += ", linking"
	}
	switch {
	case m.Width > 0:
	case m.Report != nil:
		m.Report("building, " + count)
		return
	default:
		fmt.Fprintln(m.W, "building:", count)
		return
	}
	line := "building " + bar(float64(done)/float64(max(total, 1))) + " " + count
	if len(line) >= m.Width {
		line = count[:min(len(count), m.Width-1)]
	}
	fmt.Fprintf(m.W, "\r%s\x1b[K", line)
	m.drawn = true
}
