package coordinator

import (
	"io"
	"os/exec"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/pod"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// A Remote executes runs in child processes, which are test binaries that call Serve. A child
// serves many runs in sequence; concurrent runs each get their own child. A child is replaced if it
// crashes, hangs or leaks goroutines that Options.MayStay does not allow.
type Remote struct {
	// Command returns the command that starts a child. It must not set ExtraFiles. If it sets both
	// Stdout and Stderr, the child's output reaches neither Output nor the report of a crash.
	Command func() *exec.Cmd
	// Isolate gives each run its own process, which is no copy of a template either.
	Isolate bool
	// Once means that a program can start only once per process, so every start gets a new process.
	Once bool
	// Seeded means that the programs are built with the patched runtime. Others ignore
	// Options.StreamedLists, because the order of their maps differs from run to run.
	Seeded bool
	// Output, if not nil, receives what the children write to standard output and standard error.
	// Several children may write at once.
	Output io.Writer

	mu       sync.Mutex
	idle     []*child
	programs []string
	env      map[launch][]string // the environment that earlier children reported their programs need
	// templates has an entry for each launch that a run has needed, if Once is set.
	templates map[launch]*template

	leaksVary atomic.Bool // set if leaks differ between fresh and reused children: see leaks.go
}

// Programs returns the sorted names of the child's programs, starting a child if necessary. The
// error says why the child did not start.
func (r *Remote) Programs() ([]string, error) {
	r.mu.Lock()
	known := r.programs
	r.mu.Unlock()
	if known != nil {
		return known, nil
	}
	c, err := r.take(launch{})
	if err != nil {
		return nil, err
	}
	r.release(c)
	return c.programs, nil
}

// Close shuts down the idle children and the templates.
func (r *Remote) Close() {
	r.mu.Lock()
	idle := r.idle
	r.idle = nil
	templates := r.templates
	r.templates = nil
	r.mu.Unlock()
	for _, t := range templates {
		t.close()
	}
	for _, c := range idle {
		c.close()
	}
}

// take returns an idle child that was started in the given way, or starts one.
func (r *Remote) take(as launch) (*child, error) {
	r.mu.Lock()
	for i, c := range slices.Backward(r.idle) {
		if c.launch == as {
			r.idle = slices.Delete(r.idle, i, i+1)
			r.mu.Unlock()
			return c, nil
		}
	}
	r.mu.Unlock()
	return r.start(as)
}

// start starts a child in the environment that earlier children reported. Several may start at once.
func (r *Remote) start(as launch) (*child, error) {
	r.mu.Lock()
	cmd := r.Command()
	needed, isKnown := r.env[as]
	r.mu.Unlock()
	var mode []string
	if as.mode != "" {
		mode = []string{as.mode}
	}
	if r.Once && !isKnown {
		needed = pod.ExpectedEnv(slices.Concat(cmd.Environ(), mode, as.env()))
	}
	cmd.Env = slices.Concat(cmd.Environ(), needed, mode)
	c, err := startChild(cmd, r.Once, as, r.Output)
	if err != nil {
		return c, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.env == nil {
		r.env = map[launch][]string{}
	}
	r.env[as] = c.env
	return c, nil
}

func (r *Remote) release(c *child) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.idle, r.programs = append(r.idle, c), c.programs
}

// Run is Ensemble.Run with only this Remote.
func (r *Remote) Run(newEngine func(start time.Time) protocol.Engine, o bubble.Options) protocol.Report {
	return (&Ensemble{Remotes: []*Remote{r}}).Run(newEngine, o)
}

// RunAlone is like Run, but uses a fresh process that is not reused, so package-level state from
// earlier runs cannot affect it.
func (r *Remote) RunAlone(newEngine func(start time.Time) protocol.Engine, o bubble.Options) protocol.Report {
	return (&Ensemble{Remotes: []*Remote{r}, Alone: true}).Run(newEngine, o)
}
