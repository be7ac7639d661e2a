package kubelet

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// A Behaviour describes what the containers of matching pods do. By default, init containers and
// the containers of a Job succeed after a while, and all others run until they are stopped. A nil
// field is taken from the next matching Behaviour.
type Behaviour struct {
	Match labels.Selector
	Image string // only containers with this image; "" means all
	// Ready is the time from a container's start to its readiness, Pull the time to pull its image,
	// and Stops the time from SIGTERM to its exit. Each may be Never.
	Ready, Pull, Stops *time.Duration
	Exit               *Exit
	Unhealthy          *Illness
	Init               *Init
	// StartWithout holds name patterns of Secrets and ConfigMaps that the containers do not wait
	// for.
	StartWithout []string
}

// Never is the duration of something that never happens.
const Never = time.Duration(-1)

// UnreachableRegistry is the prefix of the images that no node can pull, unless a Behaviour says so.
const UnreachableRegistry = "registry.invalid/"

var never = Never

// An Exit describes how containers exit on their own.
type Exit struct {
	Code  int
	After time.Duration // time from the container's start to its exit
	Times int           // how many starts of the container end this way; 0 means all
}

// An Illness is a period during which a container's probes fail.
type Illness struct {
	After time.Duration // time from the container's start until the probes begin to fail
	For   time.Duration // how long the probes fail; 0 means until the container exits
	Times int           // how many starts of the container are affected; 0 means all
}

// Init describes what init containers do.
type Init struct {
	Takes time.Duration // how long a successful init container runs; 0 means the default
	Exit  *Exit
}

// forContainer returns the part of a Behaviour that applies to one container of a matching pod.
func (b Behaviour) forContainer(c container) Behaviour {
	switch {
	case b.Image != "" && b.Image != c.image():
		return Behaviour{}
	case c.role == initial:
		return Behaviour{Pull: b.Pull, Stops: b.Stops, Init: b.Init, StartWithout: b.StartWithout}
	case c.role == sidecar && b.Image == "": // a rule for the whole pod is not meant for sidecars such as a proxy
		return Behaviour{Pull: b.Pull, StartWithout: b.StartWithout}
	}
	b.Init = nil
	if !c.has(readiness) && !c.has(liveness) && !c.has(startup) {
		b.Unhealthy = nil // a container without probes cannot be seen to be unhealthy
	}
	return b
}

// behaviourFor returns how a container behaves: as the Behaviours say, or else as its image implies.
func behaviourFor(all []Behaviour, pod map[string]any, c container) Behaviour {
	if strings.HasPrefix(c.image(), UnreachableRegistry) {
		all = append(slices.Clip(all), Behaviour{Match: labels.Everything(), Image: c.image(), Pull: &never})
	}
	return mergedFor(all, pod, c)
}

// mergedFor merges the Behaviours that apply to a container. For each field, the first one that
// sets it wins.
func mergedFor(all []Behaviour, pod map[string]any, c container) (is Behaviour) {
	if len(all) == 0 {
		return is
	}
	has := fakekit.LabelsOf(pod)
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

// withinRuns reports whether the containers have been started at most the given number of times; 0
// means no limit.
func (g *group) withinRuns(times int) bool { return times == 0 || g.runs <= times }

// defaultInitDuration is how long init containers run unless a Behaviour sets a time.
const defaultInitDuration = time.Second

// plannedExit returns how the containers will exit on their own after their current start, or nil
// if they keep running.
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
	case g.role() == regular && g.isTask():
		return &Exit{After: g.w.k.o.JobLatency}
	}
	return nil
}

// isTask reports whether the pod's containers finish by themselves.
func (g *group) isTask() bool {
	pod := g.w.pod.Content()
	policy := fakekit.String(pod, "spec", "restartPolicy")
	return fakekit.OwnerOf(pod).Kind == "Job" || g.w.k.o.PodsFinish && (policy == "Never" || policy == "OnFailure")
}
