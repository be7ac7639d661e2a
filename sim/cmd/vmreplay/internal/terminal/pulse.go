package terminal

import (
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// How long a command may be silent before the pulse speaks, on a terminal and in a log.
const (
	silenceOnTerminal = 4 * time.Second
	silenceInLog      = 9 * time.Second
)

// A pulse that reports progress speaks sooner on a terminal. In a log, it waits for as long as the command has run,
// within the limits of silenceInLog and maxSilenceInLog.
const (
	progressOnTerminal = time.Second
	maxSilenceInLog    = 2 * time.Minute
)

// A Pulse shows that a silent command is still working: in one line that is redrawn on a terminal, or in a new line now
// and then otherwise. All other output goes through its writers, so that it knows when the command was last heard.
type Pulse struct {
	mu       sync.Mutex
	w        io.Writer
	terminal bool
	began    time.Time
	heard    time.Time
	drawn    bool // whether the terminal shows the pulse's line
	stopped  bool
	progress string // what the command is doing, if it reports that
}

// StartPulse watches the two streams of a command, and returns the writer that replaces its standard error. Without a
// terminal, it starts a pulse only if inLog is set. The pulse is nil if none has started.
func StartPulse(out *Output, errs io.Writer, inLog bool) (*Pulse, io.Writer) {
	stderr, isFile := mask.Unmasked(errs).(*os.File)
	isTerminal := Of(errs) != nil
	if !isFile || !isTerminal && !inLog {
		return nil, errs
	}
	p := &Pulse{w: errs, terminal: isTerminal, began: time.Now(), heard: time.Now()}
	// Output that is redirected does not break the silence of a terminal.
	if stdout, ok := out.Unmasked().(*os.File); ok && (!isTerminal || Of(stdout) != nil) {
		out.Writer = &mask.Stream{To: heard{stdout, p}}
	}
	go func() {
		for now := range time.Tick(time.Second / 2) {
			p.beat(now)
		}
	}()
	return p, &mask.Stream{To: heard{stderr, p}}
}

// beat speaks if the command has been silent for too long.
func (p *Pulse) beat(now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	took := now.Sub(p.began).Round(time.Second)
	line, redrawAfter, repeatAfter := fmt.Sprintf("still working after %s; Ctrl-C stops", took), silenceOnTerminal, silenceInLog
	if p.progress != "" {
		line = p.progressLine(took)
		redrawAfter, repeatAfter = progressOnTerminal, min(max(p.heard.Sub(p.began), silenceInLog), maxSilenceInLog)
	}
	switch silent := now.Sub(p.heard); {
	case p.stopped:
	case p.terminal && silent >= redrawAfter:
		fmt.Fprintf(p.w, "\r%s\x1b[K", line)
		p.drawn = true
	case !p.terminal && silent >= repeatAfter:
		fmt.Fprintln(p.w, line)
		p.heard = now
	}
}

// Report makes the pulse the command's one progress line, and sets its text. p may be nil.
func (p *Pulse) Report(progress string) {
	if p != nil {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.progress = progress
	}
}

// progressLine leaves the last column of a terminal free, because a line that has wrapped cannot be redrawn.
func (p *Pulse) progressLine(took time.Duration) string {
	var layout render.Layout
	if f := Of(p.w); f != nil {
		layout.Width = Width(f) - 1
	}
	return strings.TrimSpace(render.Section{Label: "working", Text: took.String() + ": " + p.progress}.Shortened(layout, 1))
}

// Stop erases the pulse's line for good. p may be nil.
func (p *Pulse) Stop() {
	if p != nil {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.erase()
		p.stopped = true
	}
}

func (p *Pulse) erase() {
	if p.drawn {
		fmt.Fprint(p.w, "\r\x1b[K")
	}
	p.drawn = false
}

// A heard is a stream whose writes a pulse notices.
type heard struct {
	stream io.Writer
	pulse  *Pulse
}

func (h heard) Write(text []byte) (int, error) {
	h.pulse.mu.Lock()
	defer h.pulse.mu.Unlock()
	h.pulse.erase()
	h.pulse.heard = time.Now()
	return h.stream.Write(text)
}
