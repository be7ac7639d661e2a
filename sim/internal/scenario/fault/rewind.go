package fault

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Rewind kills the process after the decision, and restarts it on a kube-apiserver replica that
// received its last update this long before the decision. Unlike Crash.Stale, it selects a state
// that existed only for milliseconds, however long the process takes to start.
type Rewind time.Duration

// rewindRestart is how long the process stays down. The replica takes at least as long to catch up,
// so the process has time to act on the old state.
const rewindRestart = 5 * time.Second

var _ = register[Rewind](syntax.Word{
	Name: "rewind",
	About: "The process is killed just after the request is executed. It restarts 5s later on a kube-apiserver replica that received " +
		"its last update the given time before the request. Lists with resourceVersion=0 return that state until the replica has " +
		"caught up. Streamed lists and all other reads are consistent, and stay current.",
	Example: `point: "web-controller: update Pod default/web #1"
rewind: 20ms`,
}, Search{Order: 20, Means: "a pod that restarts and connects to a replica of kube-apiserver that lags behind the others"})

// Fields implements syntax.Part.
func (w *Rewind) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Duration("rewind", "how long before the request the kube-apiserver replica received its last update", (*time.Duration)(w), 1)}
}

// Rules implements syntax.Ruled. The scenario needs several kube-apiserver replicas.
func (w *Rewind) Rules(r *syntax.Reader) []syntax.Rule { return needsReplicas(r, "rewind") }

// Apply implements engine.Effect.
func (w Rewind) Apply(d *engine.Decision) engine.Outcome {
	d.Execute()
	return d.Rewind(rewindRestart, time.Duration(w))
}

// Lasts returns how much the fault can extend a run: the restart, and the time to catch up.
func (w Rewind) Lasts() time.Duration { return 2*rewindRestart + time.Duration(w) }

// Text implements Effect.
func (w Rewind) Text() string {
	return "is executed, and then its process crashes and restarts, listing the stale state of " + syntax.ShortDuration(time.Duration(w)) + " before the crash"
}

// Smaller implements smaller.
func (Rewind) Smaller() []engine.Effect {
	return []engine.Effect{Crash{When: After, Restart: rewindRestart}}
}
