package explore

import (
	"bytes"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/coordinator"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/timeline"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// maxOutput limits the output that is kept of a controller that prints in a loop.
const maxOutput = 1 << 20

// An output collects what the controllers' process writes to standard output and standard error.
type output struct {
	mu      sync.Mutex
	text    []byte
	dropped int
}

func (o *output) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	kept := min(len(p), maxOutput-len(o.text))
	o.text, o.dropped = append(o.text, p[:kept]...), o.dropped+len(p)-kept
	return len(p), nil
}

// printTo writes the output, without the verdict that the test binary adds when it exits.
func (o *output) printTo(w io.Writer) {
	o.mu.Lock()
	defer o.mu.Unlock()
	text := bytes.TrimRight(bytes.TrimSuffix(o.text, []byte("PASS\n")), "\n")
	if len(text) > 0 {
		fmt.Fprintf(w, "the controllers print:\n%s\n", report.Printable(string(text)))
	}
	if o.dropped > 0 {
		fmt.Fprintf(w, "... and %d more bytes\n", o.dropped)
	}
}

// recording returns a runner whose first run has a process of its own, which writes to out. The later
// runs, such as those of oracles, would only repeat that output.
func (t *ScenarioTest) recording(out *output) run.Runner {
	remote := &coordinator.Remote{Command: t.remote.Command, Output: out}
	next := &coordinator.Ensemble{Roles: map[string]coordinator.Role{}, Alone: true}
	for process, role := range t.roles {
		role.Remote = remote
		next.Roles[process] = role
	}
	return func(newEngine func(time.Time) protocol.Engine, o bubble.Options) protocol.Report {
		current := next
		next = t.ensemble()
		return current.Run(newEngine, o)
	}
}

// printLogs writes the log lines of the processes that the test runs, with their virtual times.
func (t *ScenarioTest) printLogs(trace *engine.Trace) {
	for i := range trace.Notes {
		n := &trace.Notes[i]
		if _, own := t.roles[n.Process]; own && n.Source == protocol.SourceLog {
			fmt.Fprintf(t.Log, "%s %s logs %s: %s\n", timeline.Time(n.At), n.Process, n.Op, report.Printable(n.Text))
		}
	}
}
