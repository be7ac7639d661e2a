package kubelet

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
)

// A role is what a container is to its pod.
type role int

const (
	regular role = iota
	initial      // has to end well before the next one starts
	sidecar      // has to start before the next one does, and runs as long as the pod
)

// lists are where containers of a role are in a pod's spec and status.
func (r role) lists() (spec, status string) {
	if r == regular {
		return "containers", "containerStatuses"
	}
	return "initContainers", "initContainerStatuses"
}

// A container is one of a pod, as the kubelet has last taken it in.
type container struct {
	spec          map[string]any
	role          role
	index         int   // in its list of the spec
	priorRestarts int64 // its starts before the kubelet adopted it
}

func (c container) name() string          { return standin.String(c.spec, "name") }
func (c container) image() string         { return standin.String(c.spec, "image") }
func (c container) has(probe string) bool { return c.spec[probe] != nil }

// in is the container as another revision of its pod has it.
func (c container) in(pod *standin.Pod) container {
	name, _ := c.role.lists()
	if list, _ := standin.Field(pod.Content(), "spec", name).([]any); c.index < len(list) {
		c.spec, _ = list[c.index].(map[string]any)
	}
	return c
}

// containersOf are all containers of a pod, in the order of their start.
func containersOf(pod map[string]any) (all []container) {
	for i, spec := range standin.Items(pod, "spec", "initContainers") {
		c := container{spec: spec, role: initial, index: i}
		if isSidecar(spec) {
			c.role = sidecar
		}
		all = append(all, c)
	}
	specs := standin.Items(pod, "spec", "containers")
	for i, spec := range specs {
		all = append(all, container{spec: spec, index: i})
	}
	if len(specs) == 0 { // a sketch of a pod, which a story was given, runs all the same
		all = append(all, container{})
	}
	return all
}

func isSidecar(spec map[string]any) bool {
	return standin.String(spec, "restartPolicy") == string(corev1.ContainerRestartPolicyAlways)
}

// arrange makes the groups of the pod: one for all containers, unless they may differ.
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

// advance starts the containers whose turn it is: the next init container, or all others.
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

// pass lets the containers go ahead that waited for an init container.
func (g *group) unblockNext() {
	if g.role() != regular && !g.passed {
		g.passed = true
		g.w.advance()
	}
}

// initialized says whether no init container holds back the others.
func (w *worker) initialized() bool {
	return !slices.ContainsFunc(w.groups, func(g *group) bool { return g.role() != regular && !g.passed })
}

// some says whether something is true of any regular container.
func (w *worker) anyRegular(is func(*group) bool) bool {
	return slices.ContainsFunc(w.groups, func(g *group) bool { return g.role() == regular && is(g) })
}

// runs says whether the pod's program runs, and was not asked to stop.
func (w *worker) runs() bool {
	return w.state == active && w.anyRegular(func(g *group) bool { return g.stage == running })
}
