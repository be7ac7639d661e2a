package kubelet

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// A role distinguishes regular, init and sidecar containers.
type role int

const (
	regular role = iota
	initial      // an init container: must succeed before the next container starts
	sidecar      // must start before the next container does, and runs as long as the pod
)

// lists returns the spec and status fields that hold the containers of this role.
func (r role) lists() (spec, status string) {
	if r == regular {
		return "containers", "containerStatuses"
	}
	return "initContainers", "initContainerStatuses"
}

// A container is one of a pod's containers, with the spec that the kubelet last processed.
type container struct {
	spec          map[string]any
	role          role
	index         int   // position in the spec's list of containers or init containers
	priorRestarts int64 // the container's restart count when this kubelet took over the running pod
}

func (c container) name() string          { return fakekit.String(c.spec, "name") }
func (c container) image() string         { return fakekit.String(c.spec, "image") }
func (c container) has(probe string) bool { return c.spec[probe] != nil }

// in returns the container with its spec taken from another revision of the pod.
func (c container) in(pod *fakekit.Pod) container {
	name, _ := c.role.lists()
	if list, _ := fakekit.Field(pod.Content(), "spec", name).([]any); c.index < len(list) {
		c.spec, _ = list[c.index].(map[string]any)
	}
	return c
}

// containersOf returns all containers of a pod in start order.
func containersOf(pod map[string]any) (all []container) {
	for i, spec := range fakekit.Items(pod, "spec", "initContainers") {
		c := container{spec: spec, role: initial, index: i}
		if isSidecar(spec) {
			c.role = sidecar
		}
		all = append(all, c)
	}
	specs := fakekit.Items(pod, "spec", "containers")
	for i, spec := range specs {
		all = append(all, container{spec: spec, index: i})
	}
	if len(specs) == 0 { // a scenario's minimal pod without containers still runs
		all = append(all, container{})
	}
	return all
}

func isSidecar(spec map[string]any) bool {
	return fakekit.String(spec, "restartPolicy") == string(corev1.ContainerRestartPolicyAlways)
}

// buildGroups divides the pod's containers into groups that change state together: one for all
// containers, or one for each if they may behave differently.
func (w *worker) buildGroups() {
	all := containersOf(w.pod.Content())
	w.detailed = w.detailed || w.deadline > 0 || slices.ContainsFunc(all, func(c container) bool {
		is := behaviourFor(w.k.o.Pods, w.pod.Content(), c)
		return c.role != regular || c.has(startup) || is.Image != "" || is.Pull != nil || is.Stops != nil || is.Unhealthy != nil
	})
	if !w.detailed {
		w.groups = []*group{{w: w, containers: all}}
		return
	}
	w.groups = nil
	for i := range all {
		w.groups = append(w.groups, &group{w: w, containers: all[i : i+1]})
	}
}

// advance starts the next init container, or the regular containers once the init containers are
// done.
func (w *worker) advance() {
	for _, g := range w.groups {
		if g.stage == queued {
			g.launch()
		}
		if g.role() != regular && !g.passed {
			return
		}
	}
}

// unblockNext starts the containers that waited for this init container or sidecar.
func (g *group) unblockNext() {
	if g.role() != regular && !g.passed {
		g.passed = true
		g.w.advance()
	}
}

// initialized reports whether no init container blocks the others.
func (w *worker) initialized() bool {
	return !slices.ContainsFunc(w.groups, func(g *group) bool { return g.role() != regular && !g.passed })
}

// anyRegular reports whether the predicate holds for any group of regular containers.
func (w *worker) anyRegular(is func(*group) bool) bool {
	return slices.ContainsFunc(w.groups, func(g *group) bool { return g.role() == regular && is(g) })
}

// runs reports whether a regular container is running and the pod has not been asked to stop.
func (w *worker) runs() bool {
	return w.state == active && w.anyRegular(func(g *group) bool { return g.stage == running })
}
