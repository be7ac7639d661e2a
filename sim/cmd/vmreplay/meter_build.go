package main

import (
	"fmt"
	"io"
	"sync"
	"time"
)

// buildLineEvery is the interval between two lines about a build, if standard error is not a terminal.
const buildLineEvery = 8 * time.Second

// A buildMeter passes on the messages about builds, and shows how many packages are compiled: in one line that is
// redrawn on a terminal, or in a new line now and then otherwise.
type buildMeter struct {
	mu    sync.Mutex
	w     io.Writer
	width int  // of the terminal; 0 if w is none
	drawn bool // whether the terminal shows the bar
	// report, if set, receives the count instead of a log.
	report func(text string)
}

func newBuildMeter(w io.Writer) *buildMeter {
	m := &buildMeter{w: w}
	if f := terminal(w); f != nil {
		m.width = width(f)
	}
	return m
}

// Write writes a message on a line of its own.
func (m *buildMeter) Write(text []byte) (int, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.erase()
	return m.w.Write(text)
}

func (m *buildMeter) erase() {
	if m.drawn {
		fmt.Fprint(m.w, "\r\x1b[K")
	}
	m.drawn = false
}

// MeterBuild is called by package build at the start of a build.
func (m *buildMeter) MeterBuild() (every time.Duration, show func(done, total int), end func()) {
	if every = buildLineEvery; m.width > 0 {
		every = 2 * onTerminal
	}
	began := time.Now()
	return every, func(done, total int) { m.show(done, total, time.Since(began)) }, m.end
}

func (m *buildMeter) end() {
	_, _ = m.Write(nil)
	if m.report != nil {
		m.report("starting the operator")
	}
}

func (m *buildMeter) show(done, total int, took time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	count := fmt.Sprintf("%d of %d packages, %s", done, total, took.Round(time.Second))
	if done == total {
		count += ", linking"
	}
	switch {
	case m.width > 0:
	case m.report != nil:
		m.report("building, " + count)
		return
	default:
		fmt.Fprintln(m.w, "building:", count)
		return
	}
	line := "building " + bar(float64(done)/float64(max(total, 1))) + " " + count
	if len(line) >= m.width {
		line = count[:min(len(count), m.width-1)]
	}
	fmt.Fprintf(m.w, "\r%s\x1b[K", line)
	m.drawn = true
}
