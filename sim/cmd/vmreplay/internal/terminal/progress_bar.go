package terminal

import (
	"fmt"
	"io"
	"strings"
	"sync"
)

// A ProgressBar is a progress bar. It is shown only on a terminal, so that it never reaches a log.
type ProgressBar struct {
	mu    sync.Mutex
	out   io.Writer // nil hides the bar
	width int
	done  int
	total int
}

// NewProgressBar starts a bar for total steps.
func NewProgressBar(w io.Writer, total int, isHidden bool) *ProgressBar {
	p := &ProgressBar{total: total}
	if f := Of(w); f != nil && !isHidden && total > 1 {
		p.out = w
		p.width = Width(f)
	}
	return p
}

// Add counts one finished step.
func (p *ProgressBar) Add() {
	if p.out == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.done++
	fmt.Fprintf(p.out, "\r%s", p.line(p.width))
}

// line renders the bar. It leaves the last column free, because some terminals wrap when it is
// filled.
func (p *ProgressBar) line(width int) string {
	count := fmt.Sprintf(" %d/%d", p.done, p.total)
	room := min(40, width-len(count)-3)
	if room < 4 {
		return count[1:]
	}
	full := room * p.done / max(1, p.total)
	return "[" + strings.Repeat("=", full) + strings.Repeat(" ", room-full) + "]" + count
}

// End erases the bar.
func (p *ProgressBar) End() {
	if p.out != nil && p.done > 0 {
		fmt.Fprintf(p.out, "\r%s\r", strings.Repeat(" ", min(p.width-1, 80)))
	}
}
