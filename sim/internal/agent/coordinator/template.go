package coordinator

import (
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/watchdog"
)

// A main function can run only once in a process, so each run and each restart needs a new one. Some programs spend seconds on
// the initialization of their packages: five times as long as on a whole run, in one large controller. Their first child
// therefore becomes a template, and every run gets a copy of that child.
//
// A copy only saves time. Wherever one cannot be made, the run gets a child that starts afresh.

// slowStart is the CPU time from which a start is worth saving. A copy pays for each page of the template that it writes to.
const slowStart = 150 * time.Millisecond

// A template makes the children of one launch.
type template struct {
	// mu guards the other fields, and the wire of original.
	mu sync.Mutex
	// original is the child that is copied. It is nil until a run has needed a child, and stays nil for a program that starts afresh.
	original     *child
	startsAfresh bool
	// files describes the files of the original at its first fork.
	files string
}

// takeCopy is like take, but returns a copy of a template if that is faster than a start.
func (r *Remote) takeCopy(as launch) (*child, error) {
	t := r.templateOf(as)
	c, err := t.nextChild(r, as)
	if c == nil && err == nil {
		return r.take(as)
	}
	return c, err
}

func (r *Remote) templateOf(as launch) *template {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.templates == nil {
		r.templates = map[launch]*template{}
	}
	if r.templates[as] == nil {
		r.templates[as] = &template{}
	}
	return r.templates[as]
}

// nextChild returns no child and no error if the caller has to start one. Its first call starts the original, and other runs
// wait for that start, because they can then share it.
func (t *template) nextChild(r *Remote, as launch) (*child, error) {
	t.mu.Lock()
	if t.original == nil && !t.startsAfresh {
		first, err := r.take(as)
		if err != nil || !isWorthCopying(first) {
			t.startsAfresh = err == nil
			t.mu.Unlock()
			return first, err
		}
		t.original = first
	}
	t.mu.Unlock()
	return t.copyFor(r), nil
}

func isWorthCopying(c *child) bool {
	return watchdog.CPUTimeOf(c.process.Pid) >= slowStart && c.canBeCopied()
}

// copyFor returns a copy that is ready for a run, or nil. After a failure, the original only serves the copies that still run.
func (t *template) copyFor(r *Remote) *child {
	c := t.fork(r.Output)
	if c != nil && c.readHello() == nil {
		if t.giveFiles(c) == nil {
			return c
		}
		c.kill()
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.startsAfresh = true
	return nil
}

// close ends the original, and with it any copy that still runs.
func (t *template) close() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.original != nil {
		t.original.close()
	}
	t.startsAfresh = true
}
