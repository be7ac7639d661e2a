package lockstep

import (
	"os/exec"
	"sync"
	"sync/atomic"
	"time"
)

// A Remote makes runs in child processes: test binaries that call Serve. A child
// serves many runs, one after the other; runs that go on side by side have a
// child each. A child that dies, hangs or leaks what may not stay is replaced.
type Remote struct {
	// Command makes the command that starts a child. It must not set Stdout,
	// Stderr or ExtraFiles.
	Command func() *exec.Cmd
	// Isolate gives each run a process of its own.
	Isolate bool
	// Once says that a program can be started only once in a process: each start of one has a
	// process of its own.
	Once bool

	mu       sync.Mutex
	idle     []*child
	programs []string
	env      []string // what its programs want to find

	startsOnce atomic.Bool // some goroutine that stays: see stay.go
}

// Programs starts a child, if none is up, and returns the names of the programs
// that it has, sorted. The error has the reason why it did not start.
func (r *Remote) Programs() ([]string, error) {
	r.mu.Lock()
	known := r.programs
	r.mu.Unlock()
	if known != nil {
		return known, nil
	}
	c, err := r.take()
	if err != nil {
		return nil, err
	}
	r.give(c)
	return c.programs, nil
}

// Close ends the children that serve no run.
func (r *Remote) Close() {
	r.mu.Lock()
	idle := r.idle
	r.idle = nil
	r.mu.Unlock()
	for _, c := range idle {
		c.close()
	}
}

func (r *Remote) take() (*child, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if n := len(r.idle); n > 0 {
		c := r.idle[n-1]
		r.idle = r.idle[:n-1]
		return c, nil
	}
	return r.start()
}

// start starts a child in the environment that earlier ones asked for.
func (r *Remote) start() (*child, error) {
	cmd := r.Command()
	cmd.Env = append(cmd.Environ(), r.env...)
	c, err := startChild(cmd, r.Once)
	if err == nil {
		r.env = c.env
	}
	return c, err
}

func (r *Remote) give(c *child) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.idle, r.programs = append(r.idle, c), c.programs
}

// Run is the function Run of an Ensemble that has only this Remote.
func (r *Remote) Run(newEngine func(start time.Time) Engine, o Options) Report {
	return (&Ensemble{Remotes: []*Remote{r}}).Run(newEngine, o)
}

// RunAlone is Run in a process that has made no run before and makes none after: what
// earlier runs left in variables of packages does not reach it.
func (r *Remote) RunAlone(newEngine func(start time.Time) Engine, o Options) Report {
	return (&Ensemble{Remotes: []*Remote{r}, Alone: true}).Run(newEngine, o)
}
