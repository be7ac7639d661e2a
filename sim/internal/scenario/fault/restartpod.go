package fault

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// RestartPod makes the containers of the pod that a call goes to exit just before the call.
type RestartPod bool

// podRestart is the kubelet's first back-off, and the time that a container then needs to start.
const podRestart = 15 * time.Second

var _ = register[RestartPod](syntax.Word{
	Name: "restartPod",
	About: "The containers of the pod that a call goes to exit just before the call, which is refused. The kubelet restarts them, and the " +
		"fake under given.applications loses its state. The fault applies only to pods whose restartPolicy is Always.",
	Example: `point: "web-controller: call db@default/db-0:6379 info replication REDIS #1"
restartPod: true`,
}, Search{
	Order: 18,
	Means: "an application that crashes or runs out of memory, and is restarted by the kubelet",
	Try:   func(m Moment) []engine.Effect { return only(m.CallsPod(), RestartPod(true)) },
	round: func(Moment, int) int { return 1 },
})

// Fields implements syntax.Part.
func (p *RestartPod) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.True("restartPod", "restarts the containers of the pod that is called", (*bool)(p))}
}

// Apply implements engine.Effect.
func (RestartPod) Apply(d *engine.Decision) engine.Outcome { return d.RestartCallee(podRestart) }

// Lasts returns how much the fault can extend a run.
func (RestartPod) Lasts() time.Duration { return podRestart }

// Text implements Effect.
func (RestartPod) Text() string { return "is refused, because the pod's containers crash and restart" }
