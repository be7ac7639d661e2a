package kubelet

import (
	"cmp"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
)

// A Behaviour is what the containers of some pods do. By default init containers and those
// of a Job end well after a while, and all others run until they are stopped. What is nil
// is left to the next Behaviour.
type Behaviour struct {
	Match labels.Selector
	Image string // only the containers with it; "" means all
	// Ready is how long after their start they are ready, Pull how long their image takes to
	// reach a node, and Stops how long they go on after SIGTERM. Each may be Never.
	Ready, Pull, Stops *time.Duration
	Exit               *Exit
	Unhealthy          *Illness
	Init               *Init
	// StartWithout are patterns for the names of Secrets and ConfigMaps that they do not wait for.
	StartWithout []string
}

// Never is a time that does not come.
const Never = time.Duration(-1)

// An Exit is how containers end by themselves.
type Exit struct {
	Code  int
	After time.Duration // since their start
	Times int           // how often; 0 means always
}

// An Illness is a time in which the probes of containers fail.
type Illness struct {
	After time.Duration // since their start
	For   time.Duration // 0 means until they end
	Times int           // after how many starts; 0 means all
}

// Init is what init containers do.
type Init struct {
	Takes time.Duration // when they end well; 0 means the usual
	Exit  *Exit
}

// about is what of a behaviour goes for a container of a pod that matches.
func (b Behaviour) forContainer(c container) Behaviour {
	switch {
	case b.Image != "" && b.Image != c.image():
		return Behaviour{}
	case c.role == initial:
		return Behaviour{Pull: b.Pull, Stops: b.Stops, Init: b.Init, StartWithout: b.StartWithout}
	case c.role == sidecar && b.Image == "": // who says that a pod fails does not mean its proxy
		return Behaviour{Pull: b.Pull, StartWithout: b.StartWithout}
	}
	b.Init = nil
	if !c.has(readiness) && !c.has(liveness) && !c.has(startup) {
		b.Unhealthy = nil // nobody would notice
	}
	return b
}

// told is what behaviours say of a container: of each thing, the first that says it counts.
func behaviourFor(all []Behaviour, pod map[string]any, c container) (is Behaviour) {
	if len(all) == 0 {
		return is
	}
	has := standin.LabelsOf(pod)
	for _, b := range all {
		if !b.Match.Matches(has) {
			continue
		}
		b = b.forContainer(c)
		is = Behaviour{
			Image: cmp.Or(is.Image, b.Image),
			Ready: cmp.Or(is.Ready, b.Ready), Pull: cmp.Or(is.Pull, b.Pull), Stops: cmp.Or(is.Stops, b.Stops),
			Exit: cmp.Or(is.Exit, b.Exit), Unhealthy: cmp.Or(is.Unhealthy, b.Unhealthy), Init: cmp.Or(is.Init, b.Init),
			StartWithout: append(is.StartWithout, b.StartWithout...),
		}
	}
	return is
}

func (g *group) behaviour() Behaviour {
	return behaviourFor(g.w.k.o.Pods, g.w.pod.Content(), g.containers[0])
}

// still says whether what happens in the first so many runs happens in this one.
func (g *group) withinRuns(times int) bool { return times == 0 || g.runs <= times }

// initTakes is how long init containers run of which nothing is said.
const defaultInitDuration = time.Second

// plannedExit is how this run of the containers ends by itself; nil if it does not.
func (g *group) plannedExit(is Behaviour) *Exit {
	exit, takes := is.Exit, defaultInitDuration
	if is.Init != nil {
		exit, takes = is.Init.Exit, cmp.Or(is.Init.Takes, takes)
	}
	switch {
	case exit != nil && g.withinRuns(exit.Times):
		return exit
	case g.role() == initial:
		return &Exit{After: takes}
	case g.role() == regular && standin.OwnerOf(g.w.pod.Content()).Kind == "Job":
		return &Exit{After: g.w.k.o.JobLatency}
	}
	return nil
}
