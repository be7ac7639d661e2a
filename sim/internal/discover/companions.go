package discover

import (
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// A Process is another program of the repository that the installation starts, or the same one
// with other arguments: one that serves the webhooks, or keeps their certificates.
type Companion struct {
	Name    string // of its Deployment, as scenarios call it
	Program string // its folder
	Pod     lockstep.Pod
}

// beside are the processes of an installation besides the operator's own. What comes from other
// projects, as a database does, is none.
func (o *Operator) findCompanions(own *workload, all []Object) (processes []Companion) {
	for _, w := range workloads(all) {
		replicas := w.deployment.Spec.Replicas
		if w.deployment.Name == own.deployment.Name && w.namespace() == own.namespace() || replicas != nil && *replicas == 0 {
			continue
		}
		program := o.programOf(w.container, own.container)
		if program == "" {
			continue
		}
		name := strings.ReplaceAll(w.deployment.Name, ".", "-")
		if name == ProgramName {
			name += "-beside"
		}
		if slices.ContainsFunc(processes, func(p Companion) bool { return p.Name == name }) {
			continue // its other containers, or one of the same name elsewhere
		}
		pod := w.pod(all)
		pod.Env = withPodEnv(pod.Env, pod.Namespace)
		processes = append(processes, Companion{Name: name, Program: program, Pod: pod})
	}
	return processes
}

// Leave has one of the processes beside the operator not play along, and says whether there was
// one of that name.
func (o *Operator) RemoveCompanion(name string) bool {
	before := len(o.Companions)
	o.Companions = slices.DeleteFunc(o.Companions, func(p Companion) bool { return p.Name == name })
	return len(o.Companions) < before
}

// programOf is the folder of the program that a container runs, or "" if it is of another
// project. The operator's own image has the operator's program. Of others, image and command are
// called as the folder is.
func (o *Operator) programOf(c, own *corev1.Container) string {
	binary := func(c *corev1.Container) string {
		if command := withoutInit(c.Command); len(command) > 0 {
			return path.Base(command[0])
		}
		return ""
	}
	if c.Image == own.Image && binary(c) == binary(own) {
		return o.Programs[0].Dir
	}
	names := []string{binary(c)}
	if c.Image != own.Image {
		if path.Dir(c.Image) != path.Dir(own.Image) {
			return ""
		}
		image, _, _ := strings.Cut(path.Base(c.Image), ":")
		names = append(names, image)
	}
	for _, name := range names {
		for _, p := range o.Programs {
			if folder := path.Base(p.Dir); name == folder || strings.HasSuffix(name, "-"+folder) {
				return p.Dir
			}
		}
	}
	return ""
}
